// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Keeps the client in the cluster that has served it, by the rules in docs/holds.md. */
final class OwnCluster {
  private final List<String> agents;
  private final Threads threads;
  /** Since the client was last served. */
  private final Set<String> refusers = new HashSet<>();
  /** Since it has had this id. */
  private final Set<String> reported = new HashSet<>();
  private String id = "";

  OwnCluster(List<String> agents, Threads threads) {
    this.agents = agents;
    this.threads = threads;
  }

  synchronized String id() {
    return id;
  }

  /**
   * What a request sends. Once all agents have refused, the first gets no id. The others go on
   * refusing until it has had its chance, as after the program's start.
   */
  synchronized String idFor(String agent) {
    return beginsAnewAt(agent) ? "" : id;
  }

  /**
   * Takes the outcome of every request, with the status 0 if there was no answer. It refuses
   * another cluster's answer to a request that was under way when the client learnt its id.
   */
  synchronized boolean accepts(String agent, String sent, int status, String told) {
    if (sent.isEmpty() && beginsAnewAt(agent)) {
      id = "";
      refusers.clear();
    }
    boolean isOther = !told.isEmpty() && !told.equals(id);
    if (isOther && !id.isEmpty() && !sent.equals(id)) {
      return false;
    }
    boolean isServed = status == 200 || status == 404;
    if (isServed && isOther) {
      id = told;
      reported.clear();
    }
    if (isServed || (!told.isEmpty() && told.equals(id))) {
      refusers.clear();
    }
    return true;
  }

  synchronized void onRefusal(String agent, String sent, String message) {
    if (sent.isEmpty() || !sent.equals(id)) {
      return;
    }
    refusers.add(agent);
    if (reported.add(agent)) {
      threads.execute(() -> Log.warn("an agent is in another cluster: " + message, null));
    }
  }

  private boolean beginsAnewAt(String agent) {
    return agent.equals(agents.get(0)) && refusers.size() == agents.size();
  }
}
