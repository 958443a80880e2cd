// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps the client in the cluster that has served it, by the rules in docs/holds.md. */
final class OwnCluster {
  /**
   * How long the client tries to reach its cluster before it takes the id that a restored or
   * recovered one offers. A longer pause between two requests does not count as trying.
   */
  private static final long SEARCH_TIME = 3 * Moment.SECOND;

  /** One request to one agent, with the id that it sends. */
  record Exchange(String agent, String sent, long began) {}

  /** It begins with an offer, and ends when the client's own cluster answers. */
  private static final class Search {
    /** Moves forward by the time for which the client was idle. */
    long began = Moment.ticks();
    long missed = began;
    /** For each agent that was tried, whether its latest answer was an offer. */
    final Map<String, Boolean> misses = new HashMap<>();
  }

  private final List<String> agents;
  private final Threads threads;
  /** Since the client was last served. */
  private final Set<String> refusers = new HashSet<>();
  /** Since it has had this id. */
  private final Set<String> reported = new HashSet<>();
  private String id = "";
  private Search search;

  OwnCluster(List<String> agents, Threads threads) {
    this.agents = agents;
    this.threads = threads;
  }

  synchronized String id() {
    return id;
  }

  /**
   * Decides what a request sends. Once all agents have refused, the first gets no id. The others
   * go on refusing until it has had its chance, as after the program's start.
   */
  synchronized Exchange begin(String agent) {
    return new Exchange(agent, beginsAnewAt(agent) ? "" : id, Moment.ticks());
  }

  /**
   * Takes the outcome of every request, with the status 0 if there was no answer. It refuses
   * another cluster's answer to a request that was under way when the client learnt its id, or
   * when the agent changed its own.
   */
  synchronized boolean accepts(Exchange exchange, int status, String told) {
    if (exchange.sent().isEmpty() && beginsAnewAt(exchange.agent())) {
      setId("");
    }
    boolean isOther = !told.isEmpty() && !told.equals(id);
    boolean isServed = status == 200 || status == 404;
    if (isOther && !id.isEmpty() && (isServed || !exchange.sent().equals(id))) {
      return false;
    }
    if (isServed && isOther) {
      setId(told);
    } else if (isServed || (!told.isEmpty() && told.equals(id))) {
      refusers.clear();
      search = null;
    } else if (status != 421) {
      noteMiss(exchange, false);
    }
    return true;
  }

  /** The offered id is empty unless the agent offers its own. */
  synchronized void onRefusal(Exchange exchange, String offered, String message) {
    if (exchange.sent().isEmpty() || !exchange.sent().equals(id)) {
      return;
    }
    String agent = exchange.agent();
    boolean isOffer = !offered.isEmpty();
    refusers.add(agent);
    if (isOffer && search == null) {
      search = new Search();
    }
    noteMiss(exchange, isOffer);
    if (isOffer && takesOfferOf(agent)) {
      setId(offered);
      warn("following the restored or recovered cluster " + offered + " at " + agent
          + ", because no agent of the cluster " + exchange.sent() + " answers");
    } else if (reported.add(agent)) {
      warn("an agent is in another cluster: " + message);
    }
  }

  private void warn(String message) {
    threads.execute(() -> Log.warn(message, null));
  }

  private boolean beginsAnewAt(String agent) {
    return agent.equals(agents.get(0)) && refusers.size() == agents.size();
  }

  private void setId(String next) {
    id = next;
    refusers.clear();
    reported.clear();
    search = null;
  }

  private void noteMiss(Exchange exchange, boolean isOffer) {
    if (search == null || exchange.began() < search.began) {
      return;
    }
    long pause = exchange.began() - search.missed;
    if (pause > SEARCH_TIME) {
      search.began += pause;
      search.misses.clear(); // those agents may be back
    }
    search.missed = Moment.ticks();
    search.misses.put(exchange.agent(), isOffer);
  }

  /** Clients with the same list must choose the same of several copies. */
  private boolean takesOfferOf(String agent) {
    return Moment.ticks() - search.began >= SEARCH_TIME && search.misses.size() == agents.size()
        && agent.equals(agents.stream().filter(search.misses::get).findFirst().orElse(null));
  }
}
