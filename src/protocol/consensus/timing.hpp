// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "base/time.hpp"

namespace rollcall::consensus {

/// All durations of the replicated log: three settings, what follows from them, and the constants.
///
/// The election timeout decides only how long a silent leader stays in office. Readiness, staleness
/// and hand-overs use contact_window(), which is bounded, so their promises hold for any setting.
struct Timing {
  using Micros = std::chrono::microseconds;
  using Millis = std::chrono::milliseconds;
  using Seconds = std::chrono::seconds;

  // --- settings ---
  Duration election_timeout = Millis(300);
  Duration voter_replace_after = Seconds(30);
  /// A member that has been live for less than this takes only a vacant seat.
  Duration voter_age_min = Seconds(300);

  static constexpr Duration election_timeout_min = Millis(50);
  static constexpr Duration election_timeout_max = Seconds(60);

  // --- derived from the settings ---
  /// A voter or leader that has been silent for longer is not counted on.
  [[nodiscard]] constexpr Duration contact_window() const {
    return std::min(election_timeout, contact_window_max);
  }
  [[nodiscard]] constexpr Duration heartbeat_interval() const { return contact_window() / 3; }
  /// Failed elections double the timeout up to this.
  [[nodiscard]] constexpr Duration election_backoff_max() const {
    return std::max<Duration>(election_timeout, Seconds(2));
  }
  /// A voter without a leader fetches after this time: the others may have gone on without it.
  [[nodiscard]] constexpr Duration leaderless_fetch_after() const { return 2 * contact_window(); }
  /// Whether the durations have the order that the protocol relies on.
  [[nodiscard]] constexpr bool is_ordered() const;

  // --- staleness and readiness ---
  static constexpr Duration contact_window_max = Millis(500);
  /// A member that is stale for this long is not ready, and names no leader of the cluster.
  static constexpr Duration stale_max = Seconds(3);
  /// Frames that end a longer silence may have waited in a queue, so they prove nothing.
  static constexpr Duration silence_max = Seconds(1);
  /// How often a voter that needs proof of being up to date asks the leader for it.
  static constexpr Duration proof_interval = 2 * contact_window_max / 3;
  /// A member that has started hears of an existing log within this time.
  static constexpr Duration arrival_time = Seconds(1);
  /// A disk counts as failing when a write takes this long.
  static constexpr Duration store_time_max = Seconds(2);
  /// Elections and snapshots wait at most this long for a disk that is slow.
  static constexpr Duration slow_store_max = Seconds(10);
  static constexpr Duration store_retry = Millis(500);
  static constexpr Duration warning_interval = Seconds(60);

  // --- changes of the voters ---
  /// How often the leader plans when nothing calls for it: voters may fall silent, too.
  static constexpr Duration plan_interval = Seconds(1);
  /// Voters that are stopped together have heard of each other after this time.
  static constexpr Duration notice_time = Millis(250);
  /// How long a member that leaves waits at most for others to lead and to vote in its place.
  static constexpr Duration hand_over_time = Seconds(3);
  /// A leader refuses writes while it hands over, so it waits no longer than this for its heir.
  static constexpr Duration transfer_time_max = Seconds(1);
  /// When a learner has stored nothing for this long, the next spare is tried beside it.
  static constexpr Duration spare_trial = Seconds(3);
  /// While no voter is missing, a spare's failure is forgotten after this time.
  static constexpr Duration spare_memory = Seconds(60);
  /// How often a voter pings the missing voters. One that lost its disk knows nobody, and must be
  /// found before it bootstraps a log of its own.
  static constexpr Duration voter_search_interval = Millis(500);

  // --- founding and merging ---
  /// How long a member that agreed to a bootstrap agrees to no other.
  static constexpr Duration begin_promise = Seconds(10);
  /// A member warns when its cluster has had no log, or only a voter without a disk, for this long.
  static constexpr Duration founding_patience = Seconds(10);
  /// A founder that was refused asks again after a time between these.
  static constexpr Duration ask_again_min = Millis(100);
  static constexpr Duration ask_again_max = Millis(500);
  /// A listening member wakes up this often. After a longer gap it was paused, and heard nobody.
  static constexpr Duration listen_step = Millis(250);
  static constexpr Duration listen_gap_max = Seconds(1);
  /// A member without a vote follows a restored or recovered copy of its cluster after this long
  /// without a live voter.
  static constexpr Duration successor_delay = Seconds(5);

  // --- following without a vote ---
  /// How long a voter holds a fetch while there is nothing new.
  static constexpr Duration fetch_patience = Seconds(1);
  /// A follower is stale when it has had no reply for this long.
  static constexpr Duration fetch_overdue = 2 * fetch_patience;
  /// How long after fetch_patience the follower gives its source up.
  static constexpr Duration fetch_timeout = Seconds(2);
  static constexpr Duration fetch_retry_min = Millis(20);
  static constexpr Duration fetch_retry_max = Seconds(1);
  /// The same while no member is known to have a log; a member that gets one announces it.
  static constexpr Duration fetch_retry_without_log = Seconds(5);
  /// A fetch with at least this patience stands: a reply without news does not end it.
  static constexpr Duration standing_fetch_time = Seconds(30);
  /// A follower that has just been answered asks again within this time.
  static constexpr Duration refetch_time = Millis(100);
  /// When a reply is late, other voters are asked too, at these intervals.
  static constexpr Duration first_hedge_max = Millis(750);
  static constexpr Duration hedge_gap_min = Millis(250);
  static constexpr Duration hedge_gap_per_member = Millis(2);
  /// While a request waits, a voter has this long to answer, and three round trips more.
  static constexpr Duration answer_time_min = Millis(75);
  static constexpr Duration answer_time_per_member = Micros(250);
  /// Requests that are only slow make a follower probe its source at most this often.
  static constexpr Duration source_probe_interval = Millis(500);
  /// A follower that had to leave its preferred voter tries it again after this time.
  static constexpr Duration source_return_time = Seconds(120);
  /// A voter counts as far if its round trip is this much longer than twice the shortest.
  static constexpr Duration near_margin = Millis(10);
  /// After a request, a follower takes the writes to that group at once for this long.
  static constexpr Duration attention_time = Seconds(15);
  /// A follower takes other writes in batches while they come more often than this.
  static constexpr Duration paced_write_gap = Millis(500);
  static constexpr Duration paced_write_gap_per_member = Millis(5);
  /// A read at such a follower waits at most this long for the writes that it lacks.
  static constexpr Duration catch_up_time = Seconds(1);
  /// How long a follower believes in the leader that a reply named.
  static constexpr Duration hint_lifetime = 3 * fetch_timeout;

  // --- old changes of groups ---
  /// How long a voter has to send a page, before the next one is asked.
  static constexpr Duration history_timeout = Seconds(1);
  /// Pages that were fetched for a reader stay in memory for this long after the last such reader.
  static constexpr Duration history_linger = Seconds(10);
  /// A voter that could not reach all others to complete its history tries again after this time.
  static constexpr Duration history_retry = Seconds(30);

  // --- checks of clients ---
  /// A client on loopback cannot pass checks from other hosts. Its agent has this long to return.
  static constexpr Duration agent_restart_time = Seconds(30);

  // --- requests ---
  /// A read that was sent on to the leader fails after this time.
  static constexpr Duration forward_timeout = Seconds(2);
  /// A proposal without an outcome is repeated after this, and at once when the leader changes.
  static constexpr Duration propose_again = Seconds(1);
  /// A refused request is repeated after a time that doubles from one to the other.
  static constexpr Duration retry_min = Millis(20);
  static constexpr Duration retry_max = Millis(200);
  /// A detour ends with a direct frame, or this long after the last sign that it is needed.
  static constexpr Duration detour_lifetime = Seconds(30);
  /// A detour also begins when a renewal or read has had no reply for this long, and the time that
  /// its round trips and the size of the cluster explain.
  static constexpr Duration detour_after = Millis(200);
  /// With many leases, the leader confirms renewals at most this often, so that they share rounds.
  static constexpr Duration renewal_gathering = Millis(5);
  /// While many members renew, a renewal waits at most this long for others.
  static constexpr Duration renewal_delay_max = Millis(50);
  /// Reads that gather behind an open one wait at most this long for it, unless so many are open.
  static constexpr Duration read_overlap_after = Millis(250);
  static constexpr std::size_t reads_overlapping_max = 8;
  /// A new leader first notes the leases that nobody has renewed after this time in office.
  static constexpr Duration lease_note_interval = Seconds(1);

  // --- views of the cluster ---
  /// How often a report of failures is repeated: the leader forgets it, and may change.
  static constexpr Duration report_interval = Seconds(1);
  /// How old the leader's own knowledge of who is alive may be when the cut detector asks.
  static constexpr Duration voices_age_max = Millis(200);
  /// A member of the view that the failure detector does not know counts as failed after this.
  static constexpr Duration absent_after = Seconds(5);
  /// Members that join within this time share one view.
  static constexpr Duration join_settle = Millis(20);
  static constexpr Duration join_spacing_per_member = Millis(4);
  static constexpr Duration join_spacing_max = Seconds(2);

  // --- passing the member list to the log ---
  /// The interval between copies grows with the list, and with the loop's lag beyond the usual.
  static constexpr Duration copy_time_per_member = Micros(40);
  static constexpr Duration usual_lag = Millis(5);
  static constexpr Duration copy_interval_max = Millis(250);
  /// A member without a vote first collects changes that belong together.
  static constexpr Duration gathering_per_member = Micros(300);
  static constexpr Duration gathering_max = Millis(100);
  static constexpr Duration batch_end_spread_per_member = Millis(30);
};

constexpr bool Timing::is_ordered() const {
  const bool bears_lost_heartbeats = heartbeat_interval() > Duration::zero() &&
                                     3 * heartbeat_interval() <= contact_window() &&
                                     contact_window() <= election_timeout;
  const bool rests_without_proofs = heartbeat_interval() < proof_interval &&
                                    contact_window() < silence_max && silence_max < stale_max;
  // Each of five voters that stop together may lead in turn, and listens before it removes one.
  const bool hands_over_in_time = notice_time + 5 * contact_window() < hand_over_time;
  const bool hedges_before_stale =
      fetch_patience + first_hedge_max < fetch_overdue && fetch_overdue < stale_max &&
      fetch_patience + fetch_timeout < std::min(hint_lifetime, standing_fetch_time);
  const bool replaces_only_silent =
      contact_window() < voter_replace_after && store_time_max <= spare_trial;
  const bool retries_in_time = retry_max < propose_again && propose_again < forward_timeout;
  const bool founds_in_time = listen_step < listen_gap_max && ask_again_max < begin_promise;
  return founds_in_time && bears_lost_heartbeats && rests_without_proofs && hands_over_in_time &&
         hedges_before_stale && replaces_only_silent && retries_in_time;
}
static_assert(Timing().is_ordered());

}  // namespace rollcall::consensus
