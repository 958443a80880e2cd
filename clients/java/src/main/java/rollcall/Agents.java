// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The list of agents. All requests go to the current one, until it fails. */
final class Agents {
  final List<Agent> all;

  /** Called after each move to another agent, without a lock. */
  private final Runnable onMove;
  private int current;

  Agents(ClientOptions options, Threads threads, Runnable onMove) {
    Credentials credentials = Credentials.load(options);
    var hasReached = new AtomicBoolean();
    List<String> names = options.agents.stream().map(String::strip).distinct().toList();
    var cluster = new OwnCluster(names, threads);
    all = names.stream()
        .map(name -> new Agent(name, credentials, threads, cluster, hasReached)).toList();
    if (all.isEmpty()) {
      throw Checks.refusal("agents", all, "one or more");
    }
    this.onMove = onMove;
  }

  synchronized Agent current() {
    return all.get(current);
  }

  /** Moves on until the current agent is not among those that were tried. */
  Agent pick(Attempts tried) {
    Agent agent = current();
    for (; tried.has(agent); agent = current()) {
      leave(agent);
    }
    return agent;
  }

  /** Gives the agent that {@link #pick} would, but the client stays where it is. */
  Agent peek(Attempts tried) {
    int next = all.indexOf(current());
    while (tried.has(all.get(next))) {
      next = (next + 1) % all.size();
    }
    return all.get(next);
  }

  /** Moves on if this is the current agent, and there is another. */
  void leave(Agent failed) {
    move(failed, (all.indexOf(failed) + 1) % all.size());
  }

  void returnToFirst() {
    move(current(), 0);
  }

  /**
   * For a caller that uses only the first agent, and that this one has refused as of another
   * cluster. It finds out whether any is still in the client's.
   */
  void askOthers() {
    for (Agent other : all.subList(1, all.size())) {
      try {
        other.ask(new Agent.Request("GET", "/healthz", "", Moment.SECOND), ok -> ok);
        return;
      } catch (Failure failure) {
        // OwnCluster has taken note of it.
      }
    }
  }

  private void move(Agent from, int to) {
    synchronized (this) {
      if (current() != from || current == to) {
        return;
      }
      current = to;
    }
    from.disconnect();
    onMove.run();
  }
}
