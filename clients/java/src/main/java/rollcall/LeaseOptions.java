// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;

/** The terms of a lock, an election or a worker. Each call of the client takes a copy. */
public final class LeaseOptions {
  final ObjectNode member = Json.object();
  Duration ttl = Checks.DEFAULT_TTL;
  boolean endsWithProcess = Witness.IS_DEFAULT;

  /** Has the defaults. */
  public LeaseOptions() {}

  /**
   * How long a lease lasts without a renewal, and so how long the successor of a silent process
   * waits. It is 1 s to 24 h, and 10 s by default.
   */
  public LeaseOptions ttl(Duration length) {
    ttl = Checks.ttl(length);
    return this;
  }

  /**
   * Says that no work goes on after this process has died, neither in a child nor in a database.
   * The first agent, if it is a {@code unix:PATH} on Linux, then ends the lease as soon as the
   * process dies. The default is true only in process 1 of a container, whose children die with it.
   */
  public LeaseOptions endsWithProcess(boolean ends) {
    endsWithProcess = ends;
    return this;
  }

  /** Lets this many work at once, as in a semaphore. All processes must give the same limit. */
  public LeaseOptions limit(int limit) {
    member.put("limit", Checks.positive("limit", limit));
    return this;
  }

  /** Tells those who watch the leader or the shards where to reach this process. */
  public LeaseOptions address(String address) {
    member.put("address", address);
    return this;
  }

  /** Labels that those who watch the leader or the shards can see. */
  public LeaseOptions meta(Map<String, String> meta) {
    meta.forEach(member.putObject("meta")::put);
    return this;
  }

  /** How long shards stay where they are after a worker has joined or left: 10 s by default. */
  public LeaseOptions balanceAfter(Duration time) {
    member.put("balance_after", Json.text(time));
    return this;
  }

  /** A worker that releases no shard for this long after it is asked loses all: 30 s by default. */
  public LeaseOptions handOverTime(Duration time) {
    member.put("hand_over_time", Json.text(time));
    return this;
  }
}
