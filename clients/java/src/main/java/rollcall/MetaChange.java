// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;

/** Changes the meta of a hold, in a request of its own. */
final class MetaChange {
  /** How long one agent may take to commit the change. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Lease lease;
  private final Session session;
  private final Agent.Request request;

  MetaChange(Lease lease, Map<String, String> meta) {
    this.lease = lease;
    session = lease.hold.session;
    HoldState state = lease.hold.state;
    ObjectNode body = Json.object();
    ObjectNode call = body.putArray("calls").addObject().put("action", "set_meta")
        .put("group", state.terms.group()).put("id", state.id).put("ticket", state.ticket);
    Map.copyOf(meta).forEach(call.putObject("meta")::put);
    request = new Agent.Request("POST", "/v1/leases?timeout=" + Json.text(TIMEOUT),
        Checks.body("meta", body), TIMEOUT.toNanos() * 9 / 8);
  }

  /** A loss takes the place of any other outcome but an interrupt. */
  void commit() throws InterruptedException {
    try {
      session.retry(session.agents.all.size(), lease::check, this::attempt);
    } catch (RollcallException failure) {
      lease.check();
      throw failure;
    }
    lease.check();
  }

  /**
   * Its failure is final unless the agent has certainly done nothing, because a late change could
   * overtake a later one.
   */
  private Void attempt(Attempts tried) throws Failure {
    // Renewals choose the client's agent, so that a refused change cannot disturb them.
    Failure failure = ask(session.agents.peek(tried));
    if (failure == null) {
      return null;
    }
    if (failure.isUnsent || failure.kind == Failure.Kind.DENIED || failure.code.equals("no-quorum")
        || failure.code.equals("overloaded")) {
      throw failure;
    }
    if (failure.code.equals("unknown-member")) {
      lease.hold.onGone(failure.getMessage());
    } else if (failure.kind == Failure.Kind.UNAVAILABLE) {
      failure = new Failure(failure.agent, failure.kind,
          failure.getMessage() + "; the meta may still change");
    }
    failure.isFinal = failure.isRefusal = true;
    throw failure;
  }

  /** Gives null if the change is committed. */
  private Failure ask(Agent agent) {
    try {
      return agent.askOnce(request, reply -> {
        reply.reconnect().run(); // no later change would use this connection
        JsonNode answer = reply.body().required("answers").required(0);
        if (answer.has("error")) {
          return Failure.of(agent.name, answer.required("status").asInt(), answer.get("error"));
        }
        answer.required("position");
        return null;
      });
    } catch (Failure whole) {
      return whole.code.equals("invalid-value") ? Failure.tooOld(agent.name, "0.5.0") : whole;
    }
  }
}
