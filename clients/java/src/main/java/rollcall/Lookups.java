// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.List;

/** Looks services up, at an agent that is up to date if there is one. */
final class Lookups {
  /** Keeps lookups quick while no agent has a majority. */
  private static final long STALE_SEARCH_INTERVAL = 10 * Moment.SECOND;
  /** For further agents, once there is an answer to fall back on. */
  private static final long SEARCH_TIMEOUT = Moment.SECOND;

  /** One lookup. */
  private final class Search {
    final String path;
    List<Instance> instances;
    /** Set if those are from an agent that may be cut off from the cluster. */
    Failure staleness;

    Search(String name) {
      path = "/v1/services/" + name;
    }

    List<Instance> attempt(Attempts tried) throws Failure {
      Agent agent = session.agents.pick(tried);
      try {
        ask(agent);
        if (staleness != null && Moment.ticks() >= nextSearchAt) {
          throw staleness;
        }
      } catch (Failure failure) {
        if (!Thread.currentThread().isInterrupted()) {
          session.agents.leave(agent);
        }
        if (staleness == null || !tried.isLast()) {
          throw failure;
        }
        nextSearchAt = Moment.ticks() + STALE_SEARCH_INTERVAL;
      }
      return instances;
    }

    private void ask(Agent agent) throws Failure {
      long timeout = staleness == null ? Serving.TIMEOUT : SEARCH_TIMEOUT;
      staleness = agent.ask(new Agent.Request("GET", path, "", timeout), reply -> {
        instances = Instance.listIn(reply.body());
        if (!reply.isStale()) {
          return null;
        }
        reply.reconnect().run();
        return new Failure(agent.name, Failure.Kind.UNAVAILABLE,
            "the agent at " + agent.name + " may be cut off from the cluster");
      });
    }
  }

  private final Session session;
  private volatile long nextSearchAt;

  Lookups(Session session) {
    this.session = session;
  }

  List<Instance> lookUp(String name) throws InterruptedException {
    var search = new Search(name);
    List<Instance> instances = session.retry(session.agents.all.size(), search::attempt);
    if (search.staleness != null && instances.isEmpty()) {
      throw search.staleness.toException();
    } else if (search.staleness != null) {
      session.log.warnRarely("lookups may be out of date", search.staleness.getMessage());
    }
    return instances;
  }
}
