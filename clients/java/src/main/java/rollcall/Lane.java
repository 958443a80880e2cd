// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Sends the calls of many holds, one request at a time. Calls that arrive while a request is open
 * share the next one.
 */
final class Lane {
  /** Renewals are kept apart from the calls that wait for a disk. */
  enum Kind { JOINS, RELEASES, RENEWALS }

  private record Entry(Hold hold, String call, boolean wantsWitness) {}

  private static final int CALLS_MAX = 256;
  /** Spares the bell for a lock that is free and soon released. */
  private static final long BELL_DELAY = Moment.SECOND / 10;

  private final Session session;
  private final Kind kind;
  private final Queue<Hold> queue = new ArrayDeque<>();
  private boolean isRunning;

  Lane(Session session, Kind kind) {
    this.session = session;
    this.kind = kind;
  }

  synchronized void enqueue(Hold hold) {
    queue.add(hold);
    if (!isRunning) {
      isRunning = true;
      session.threads.execute(this::run);
    }
  }

  private synchronized boolean refill(List<Hold> holds) {
    while (holds.size() < CALLS_MAX && !queue.isEmpty()) {
      holds.add(queue.remove());
    }
    isRunning = !holds.isEmpty() && !session.threads.isClosed();
    return isRunning;
  }

  private void run() {
    for (List<Hold> holds = new ArrayList<>(); refill(holds); ) {
      Agent agent = session.agents.pick(holds.get(0).state.tried);
      Moment sent = Moment.now();
      List<Entry> batch = collect(holds, agent);
      if (batch.isEmpty()) {
        continue;
      }
      List<Answer> answers = exchange(agent, batch);
      if (hasFailure(answers, failure -> !failure.isFinal)) {
        session.agents.leave(agent);
      }
      for (int i = 0; i < batch.size(); i++) {
        Hold hold = batch.get(i).hold();
        if (answers.get(i) instanceof Answer.Renewal renewal) {
          openBell(hold, renewal);
        }
        hold.onAnswer(answers.get(i), sent);
      }
    }
  }

  private void openBell(Hold hold, Answer.Renewal renewal) {
    if (kind != Kind.JOINS || hold.state.terms.hasShards() || renewal.grants().isEmpty()) {
      session.feed.open();
      return;
    }
    session.threads.schedule(BELL_DELAY, () -> {
      if (!hold.state.isEnding) {
        session.feed.open();
      }
    });
  }

  private static boolean hasFailure(List<Answer> answers, Predicate<Failure> test) {
    return answers.stream()
        .anyMatch(one -> one instanceof Answer.Failed f && test.test(f.failure()));
  }

  /** Leaves the holds in the list that do not fit, or that have just failed at this agent. */
  private List<Entry> collect(List<Hold> holds, Agent agent) {
    List<Entry> batch = new ArrayList<>();
    int size = 0;
    for (var waiting = holds.iterator(); waiting.hasNext(); ) {
      Hold hold = waiting.next();
      if (hold.state.tried.has(agent)) {
        continue;
      }
      ObjectNode call = hold.takeCall(kind);
      if (call != null) {
        boolean wantsWitness = hold.state.terms.wantsWitness() && !call.has("end");
        if (wantsWitness && session.witness.isAt(agent)) {
          call.put("watch", true);
        }
        String text = call.toString();
        size += Json.bytesOf(text) + 1;
        if (size > Checks.REQUEST_BYTES_MAX && !batch.isEmpty()) {
          break;
        }
        batch.add(new Entry(hold, text, wantsWitness));
      }
      waiting.remove();
    }
    return batch;
  }

  /** The agent has chosen the id, which has only letters and digits. */
  private static String field(String name, String id) {
    return id.isEmpty() ? "" : "\"" + name + "\":\"" + id + "\",";
  }

  private List<Answer> exchange(Agent agent, List<Entry> batch) {
    long timeout = session.timeout();
    String bell = session.feed.bellAt(agent);
    String witnessId = session.witness.idAt(agent);
    String body = batch.stream().map(Entry::call).collect(Collectors.joining(",",
        "{" + field("bell", bell) + field("witness", witnessId) + "\"calls\":[", "]}"));
    String path = "/v1/leases?timeout=" + Json.text(Duration.ofNanos(timeout));
    Runnable onRepeat = () -> batch.forEach(entry -> entry.hold().onRepeat());
    try {
      return agent.ask(new Agent.Request("POST", path, body, timeout * 9 / 8), onRepeat, reply -> {
        if (reply.body().path("unknown_bell").asBoolean()) {
          session.feed.onUnknown(bell);
        }
        JsonNode sent = reply.body().required("answers");
        List<Answer> answers = IntStream.range(0, batch.size())
            .mapToObj(i -> Answer.of(agent.name, sent.required(i))).toList();
        if (hasFailure(answers, Failure::lacksMajority)) {
          reply.reconnect().run();
        }
        if (batch.stream().anyMatch(Entry::wantsWitness)
            && answers.stream().anyMatch(Answer.Renewal.class::isInstance)) {
          session.witness.onReply(agent, witnessId, reply.body().path("offer").path("id").asText());
        }
        return answers;
      });
    } catch (Failure failure) {
      Failure cause =
          failure.code.equals("invalid-value") ? Failure.tooOld(agent.name, "0.4.0") : failure;
      return Collections.nCopies(batch.size(), new Answer.Failed(cause));
    }
  }
}
