// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The failures of one operation since its last success, each at another agent. */
final class Attempts {
  private final int agentCount;
  private final List<Failure> round = new ArrayList<>(0);

  Attempts(int agentCount) {
    this.agentCount = agentCount;
  }

  synchronized boolean has(Agent agent) {
    return !round.isEmpty() && round.stream().anyMatch(one -> one.agent.equals(agent.name));
  }

  /** Only one agent is left to try. */
  synchronized boolean isLast() {
    return round.size() + 1 == agentCount;
  }

  synchronized void clear() {
    round.clear();
  }

  /**
   * Returns null while there is an agent left to try. Otherwise it starts a new round, and returns
   * the sum of the last.
   */
  synchronized Failure add(Failure failure) {
    round.add(failure);
    if (round.size() < agentCount && !failure.isFinal) {
      return null;
    }
    boolean isRefusal = round.stream().allMatch(one -> one.isRefusal);
    Failure.Kind kind = round.stream().map(one -> one.kind)
        .filter(one -> isRefusal && one != Failure.Kind.UNAVAILABLE)
        .findFirst().orElse(Failure.Kind.UNAVAILABLE);
    Failure sum = new Failure("", kind,
        round.stream().map(Failure::getMessage).collect(Collectors.joining("; ")));
    sum.isRefusal = isRefusal;
    round.clear();
    return failure.isFinal ? failure : sum;
  }
}
