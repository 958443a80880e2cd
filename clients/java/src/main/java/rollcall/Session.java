// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** The holds of a client, and the agents, threads, lanes, feed and witness that they share. */
final class Session {
  /** One attempt of a lookup, a registration or a change of the meta. */
  interface Attempt<T> {
    T make(Attempts tried) throws Failure;
  }

  /** How long closing waits for locks that are open, and releases that are not confirmed. */
  private static final long CLOSE_TIMEOUT = 5 * Moment.SECOND;
  /** How long {@link #retry} waits for an agent to come back. */
  private static final long RESTART_TIMEOUT = 5 * Moment.SECOND;

  final Threads threads = new Threads();
  final Log log = new Log(threads);
  final Feed feed = new Feed(this);
  final Agents agents;
  final Witness witness;
  final Map<Lane.Kind, Lane> lanes = new EnumMap<>(Lane.Kind.class);
  final Map<String, Hold> holds = new ConcurrentHashMap<>();

  private final TreeMap<Long, Integer> countsByTtl = new TreeMap<>();
  private volatile boolean isClosing;

  Session(ClientOptions options) {
    agents = new Agents(options, threads, feed::onMove);
    Json.load();
    witness = new Witness(this);
    for (Lane.Kind kind : Lane.Kind.values()) {
      lanes.put(kind, new Lane(this, kind));
    }
  }

  boolean isClosing() {
    return isClosing;
  }

  void checkOpen() {
    if (isClosing) {
      throw new ClosedException("the client is closed");
    }
  }

  /** Joins the group. Take each lease with {@link Hold#next}, and release it. */
  Hold startHold(Terms terms, BiFunction<Hold, Answer.Grant, Lease> newLease) {
    Hold hold = new Hold(this, terms, newLease);
    synchronized (this) {
      checkOpen();
      holds.put(hold.state.id, hold);
      countsByTtl.merge(terms.ttl(), 1, Integer::sum);
    }
    hold.ring();
    return hold;
  }

  synchronized void remove(Hold hold) {
    holds.remove(hold.state.id);
    countsByTtl.compute(hold.state.terms.ttl(), (ttl, count) -> count > 1 ? count - 1 : null);
  }

  boolean isLeaving(String id) {
    Hold hold = holds.get(id);
    return hold != null && hold.state.isEnding;
  }

  /** Leaves the time to try every agent within the shortest lease. */
  synchronized long timeout() {
    long ttl = countsByTtl.isEmpty() ? Moment.NEVER : countsByTtl.firstKey();
    long share = Math.min(ttl, Checks.DEFAULT_TTL.toNanos()) / Math.max(4, 2 * agents.all.size());
    return Math.max(share, Moment.SECOND / 10);
  }

  /** Makes attempts until one succeeds, all agents refuse, or all have failed for a few seconds. */
  <T> T retry(int agentCount, Attempt<T> attempt) throws InterruptedException {
    return retry(agentCount, this::checkOpen, attempt);
  }

  /** The check runs before each attempt, and throws to give up. */
  <T> T retry(int agentCount, Runnable check, Attempt<T> attempt) throws InterruptedException {
    Attempts tried = new Attempts(agentCount);
    for (long began = Moment.ticks(); ; ) {
      check.run();
      try {
        return attempt.make(tried);
      } catch (Failure failure) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        Failure round = tried.add(failure);
        if (round != null && (round.isRefusal || Moment.ticks() - began > RESTART_TIMEOUT)) {
          throw round.toException();
        }
        TimeUnit.NANOSECONDS.sleep(round == null ? 0 : Moment.RETRY);
      }
    }
  }

  /** Refuses new holds, and stops the others. */
  void beginClose() {
    synchronized (this) {
      isClosing = true;
    }
    holds.values().forEach(Hold::stop);
  }

  /** Waits a while for the ends of all holds. */
  void finishClose() {
    long end = Moment.ticks() + CLOSE_TIMEOUT;
    boolean wasInterrupted = Thread.interrupted();
    try {
      for (Hold hold : holds.values()) {
        hold.done.await(end - Moment.ticks(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException interrupt) {
      wasInterrupted = true;
    }
    List<Hold> left = List.copyOf(holds.values());
    witness.close();
    threads.close();
    left.forEach(Hold::onClosed);
    agents.all.forEach(Agent::disconnect);
    if (!left.isEmpty()) {
      Log.warn("the client has closed before the release of " + left.get(0).state.terms.group()
          + " was confirmed, so the successor may wait for the ttl", null);
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
