// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongConsumer;

/** Has the first agent watch this process, and brings the client back to that agent. */
final class Witness {
  /** Process 1 of a container takes its children along when it dies. */
  static final boolean IS_DEFAULT = ProcessHandle.current().pid() == 1;

  private static final long TIMEOUT = 2 * Moment.SECOND;
  /** The pause before the next attempt doubles until the first agent watches the leases. */
  private static final long PAUSE_MIN = 2 * Moment.SECOND;
  private static final long PAUSE_MAX = 60 * Moment.SECOND;

  private final Session session;
  private final Agent first;
  private final boolean isPossible;
  private final WitnessPipe pipe = new WitnessPipe();
  private volatile String id = "";
  private long pause = PAUSE_MIN;
  private boolean isBusy;
  private boolean hasWarned;

  Witness(Session session) {
    this.session = session;
    first = session.agents.all.get(0);
    isPossible = first.address.path() != null && "Linux".equals(System.getProperty("os.name"));
  }

  boolean isAt(Agent agent) {
    return agent == first && isPossible;
  }

  /** The id under which that agent may know this process, or an empty one. */
  String idAt(Agent agent) {
    return agent == first ? id : "";
  }

  /** Follows each answered request in which a hold wants a witness. The offer may be empty. */
  synchronized void onReply(Agent agent, String sentId, String offer) {
    if (isBusy) {
      return;
    }
    if (!isPossible) {
      warnOnce("it needs Linux, and unix:PATH of the local agent's http-socket as its first agent");
    } else if (agent != first) {
      if (pause > 2 * PAUSE_MIN) {
        warnOnce("the agent at " + first.name + " is ready, but keeps failing or refusing the "
            + "calls of this client; its log says why");
      }
      start(delay -> session.threads.executeAfter(delay, this::returnToFirst));
    } else if (offer.isEmpty()) {
      pause = PAUSE_MIN;
      hasWarned = false;
    } else if (sentId.equals(id)) { // any other offer is out of date
      start(delay -> session.threads.execute(() -> accept(offer, delay)));
    }
  }

  void close() {
    pipe.close();
  }

  /** The step gets the present pause, and must lead to {@link #finish}. */
  private void start(LongConsumer step) {
    isBusy = true;
    step.accept(pause);
    pause = Math.min(2 * pause, PAUSE_MAX);
  }

  /** The holds call again, which shows whether the step has helped. */
  private void finish() {
    synchronized (this) {
      isBusy = false;
    }
    holds().forEach(Hold::ring);
  }

  private void accept(String offer, long pauseAfterFailure) {
    String path = "/v1/witnesses/" + URLEncoder.encode(offer, StandardCharsets.UTF_8);
    try {
      pipe.open(first.address.path(), ask("POST", path + "/pipe").path("name").asText());
      try {
        ask("PUT", path);
      } finally {
        id = offer; // also after an error, because only the answer may be lost
      }
      finish();
    } catch (Failure | IOException | RuntimeException error) {
      warnOnce(error instanceof Failure ? error.getMessage()
          : error + "; mount the socket's whole directory, and use no proxy");
      session.threads.executeAfter(pauseAfterFailure, this::finish);
    }
  }

  private void returnToFirst() {
    try {
      if (!holds().isEmpty()) {
        ask("GET", "/readyz?for=serving");
        session.agents.returnToFirst();
      }
      finish();
    } catch (Failure notReady) {
      warnOnce(notReady.getMessage());
      session.threads.executeAfter(PAUSE_MIN, this::returnToFirst);
    }
  }

  /** Keeps no connection. */
  private JsonNode ask(String method, String path) throws Failure {
    return first.ask(new Agent.Request(method, path, "", TIMEOUT), reply -> {
      reply.reconnect().run();
      return reply.body();
    });
  }

  /** Those that want a witness. */
  private List<Hold> holds() {
    return session.holds.values().stream().filter(one -> one.state.terms.wantsWitness()).toList();
  }

  private synchronized void warnOnce(String why) {
    if (!hasWarned && !session.isClosing()) {
      hasWarned = true;
      session.threads.execute(() -> Log.warn("this process has no witness, so after a crash its "
          + "successor waits for the ttl: " + why, null));
    }
  }
}
