// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import rollcall.Answer.Grant;

/**
 * Keeps the five rules of docs/holds.md, to which the numbers in comments refer. It reads no clock
 * and makes no request.
 */
final class HoldState {
  /** How many grants fit into one call. */
  private static final int RELEASED_MAX = 1000;
  /** How long work may take to return before the user is told. */
  private static final long STOP_WARNING_AFTER = 10 * Moment.SECOND;

  final String id;
  final Terms terms;
  final Attempts tried;
  /** The work that has not returned, by shard. */
  final Map<Integer, Lease> running = new HashMap<>();
  Moment deadline = new Moment(0, 0);
  /** The next call should not wait until it is due. */
  boolean hasNews;
  /** An agent has answered, or all have failed. */
  boolean hasAsked;
  /** Says why, once the hold is over. */
  String loss;
  /** Says so if the end has found that the lease was gone. */
  volatile String lossAtEnd;
  /** Makes the exception that says why the caller gives up, if it does. */
  Supplier<RollcallException> verdict;
  /** All work has returned, and no more will start. */
  volatile boolean isEnding;
  boolean isWatched;
  /** That of the latest answer, or null. */
  volatile String ticket;
  /** An end has failed, but may have taken effect. */
  boolean mayHaveEnded;

  private final Function<Grant, Lease> start;
  /** Whether an id is that of a hold of this client whose work has returned. */
  private final Predicate<String> isLeaving;
  private final Map<Integer, Grant> grants = new HashMap<>();
  /** The last token that was started or declined, by shard. */
  private final Map<Integer, Long> taken = new HashMap<>();
  private final List<Grant> released = new ArrayList<>();
  private long due;
  private long notBefore;
  private long endingSince;
  /** The last time at which the hold was neither stopping nor over. */
  private long activeAt;
  private Failure lastFailure;
  private boolean mayHaveJoined;
  private boolean isStopping;
  private boolean hasExpired;
  private boolean isFinished;

  HoldState(String id, Terms terms, int agentCount, Function<Grant, Lease> start,
      Predicate<String> isLeaving) {
    this.id = id;
    this.terms = terms;
    this.tried = new Attempts(agentCount);
    this.start = start;
    this.isLeaving = isLeaving;
  }

  /** The hold is over, and sends nothing until its work has returned. (3) */
  boolean isSilent() {
    return loss != null && !isEnding;
  }

  /** No further call is needed. Ask only while none is open. */
  boolean isDone() {
    return isFinished || (isEnding && !mayHaveJoined);
  }

  long nextCallAt() {
    return hasNews ? notBefore : due;
  }

  Lane.Kind lane() {
    if (isEnding || isStopping || !released.isEmpty()) {
      return Lane.Kind.RELEASES;
    }
    return ticket == null ? Lane.Kind.JOINS : Lane.Kind.RENEWALS;
  }

  /** A lease whose work should have returned long ago, or null. */
  Lease overdueWork(Moment now) {
    boolean isOverdue = !running.isEmpty() && now.monotonic() - activeAt > STOP_WARNING_AFTER;
    return isOverdue ? running.values().iterator().next() : null;
  }

  /** Must come before every other method. (2, 3) */
  void checkDeadline(Moment now) {
    if (loss == null && !isStopping) {
      activeAt = now.monotonic();
    }
    if (loss == null && !running.isEmpty() && now.until(deadline) <= 0) {
      hasExpired = true;
      lose("has run out: " + (lastFailure != null ? lastFailure.getMessage()
          : "this process was paused, or the agent did not answer in time"));
    }
  }

  /** Must come after every change. It begins the end once all work has returned. (3, 5) */
  void advance(Moment now) {
    if (!isEnding && running.isEmpty() && (isStopping || loss != null)) {
      isEnding = true;
      endingSince = now.monotonic();
      due = notBefore = 0;
    }
  }

  void lose(String how) {
    loss = "the lease of " + terms.group() + " " + how;
    running.values().forEach(lease -> lease.lose(loss));
  }

  void stop(Moment now) {
    isStopping = hasNews = true;
    running.values().forEach(Lease::stop);
    grants.values().forEach(grant -> take(grant, now));
  }

  /** The work has returned. (5) */
  void release(Lease lease, Moment now) {
    lease.lose("the lease of " + terms.group() + " has been released");
    running.remove(lease.shard());
    Grant listed = grants.get(lease.shard());
    if (!terms.hasShards()) {
      isStopping = true;
    } else if (isListed(lease.shard(), lease.token())) {
      giveUp(listed);
    } else if (listed != null) {
      take(listed, now);
    }
  }

  ObjectNode nextCall() {
    ObjectNode call = Json.object().put("action", "hold").put("group", terms.group()).put("id", id);
    hasNews = released.size() > RELEASED_MAX;
    if (ticket != null) {
      call.put("ticket", ticket);
    }
    if (isEnding) {
      return call.put("end", true).put("lapsed", hasExpired);
    }
    if (ticket == null) {
      call.set("member", terms.member());
    }
    if (!released.isEmpty()) {
      ArrayNode list = call.putArray("released");
      for (Grant grant : released.subList(0, Math.min(released.size(), RELEASED_MAX))) {
        list.addObject().put("shard", grant.shard()).put("token", grant.token());
      }
    }
    return isStopping && terms.hasShards() ? call.put("drain", true) : call;
  }

  /** Returns a failure that the user should be warned of, or null. */
  Failure onAnswer(boolean wasEnd, Answer answer, Moment sent, Moment now) {
    if (wasEnd || !isEnding) {
      due = notBefore = sent.monotonic() + Moment.RETRY;
    }
    if (answer instanceof Answer.Failed failed) {
      return onFailure(wasEnd, failed.failure(), now);
    }
    tried.clear();
    mayHaveJoined = hasAsked = true;
    isFinished = wasEnd && answer instanceof Answer.Ended;
    if (wasEnd && !mayHaveEnded && answer instanceof Answer.Ended ended
        && !"left".equals(ended.reason())) {
      lossAtEnd = "the lease of " + terms.group() + " has ended: " + ended.message();
    }
    if (isEnding || loss != null) {
      return null; // (3)
    }
    if (answer instanceof Answer.Ended ended) {
      lose("has ended: " + ended.message());
    } else if (answer instanceof Answer.Renewal renewal) {
      onRenewal(renewal, sent, now);
    }
    return null;
  }

  private Failure onFailure(boolean wasEnd, Failure failure, Moment now) {
    mayHaveJoined |= failure.kind == Failure.Kind.UNAVAILABLE && !failure.isUnsent;
    mayHaveEnded |= wasEnd && !failure.isUnsent;
    isWatched = false;
    Failure round = tried.add(failure);
    lastFailure = round == null ? failure : round;
    if (round == null) {
      return null;
    }
    hasAsked = true;
    if (isEnding) {
      // A join that was never confirmed has run out by now. This bounds memory in an outage.
      boolean isGone = ticket == null && now.monotonic() > endingSince + terms.ttl();
      isFinished = wasEnd && (round.isRefusal || isGone);
      return null;
    }
    // The refusal of a call that was accepted before is waited out, as when a token is rotated.
    boolean isRefused = round.isFinal || (round.isRefusal && !terms.wasAccepted().get());
    if (running.isEmpty() && (isRefused || now.monotonic() >= terms.giveUpAt())) {
      verdict = round::toException;
      isStopping = true;
      return null;
    }
    return round;
  }

  private void onRenewal(Answer.Renewal answer, Moment sent, Moment now) {
    lastFailure = null;
    terms.wasAccepted().set(true);
    isWatched = answer.isWatched();
    ticket = answer.ticket(); // (1)
    deadline = sent.plus(answer.valid()); // (2)
    // Holds that are due at about the same time share a request, because the time is rounded down.
    due = sent.monotonic() + answer.again();
    due -= due % (answer.again() / 4);
    notBefore = 0;

    grants.clear();
    answer.grants().forEach(grant -> grants.put(grant.shard(), grant));
    released.removeIf(grant -> !isListed(grant.shard(), grant.token()));
    for (Lease lease : running.values()) { // (4)
      if (!isListed(lease.shard(), lease.token())) {
        lease.lose("a grant of " + terms.group() + " has been taken away");
      } else if (grants.get(lease.shard()).isAsked()) {
        lease.stop();
      }
    }
    grants.values().forEach(grant -> take(grant, now));

    if (grants.isEmpty() && taken.isEmpty() && !terms.hasShards()) {
      boolean isSoonFree = isLeaving.test(answer.leader());
      due = Math.min(due, isSoonFree ? sent.monotonic() + Moment.RETRY : terms.giveUpAt());
      if (!isSoonFree && now.monotonic() >= terms.giveUpAt()) {
        verdict = () -> new HeldException(terms.group() + " is held by " + answer.leader());
        isStopping = true;
      }
    }
  }

  private boolean isListed(int shard, long token) {
    return grants.containsKey(shard) && grants.get(shard).token() == token;
  }

  /** Starts each grant at most once. (4) */
  private void take(Grant grant, Moment now) {
    if (loss != null || grant.token() <= taken.getOrDefault(grant.shard(), 0L)) {
      return;
    }
    if (grant.isAsked() || isStopping) {
      taken.put(grant.shard(), grant.token());
      giveUp(grant);
    } else if (!running.containsKey(grant.shard()) && now.until(deadline) > 0) {
      taken.put(grant.shard(), grant.token());
      running.put(grant.shard(), start.apply(grant));
    }
  }

  private void giveUp(Grant grant) {
    released.add(grant);
    hasNews = true;
  }
}
