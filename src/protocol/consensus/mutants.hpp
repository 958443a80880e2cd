// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/mutants.hpp"

/// Deliberately broken agreement above the raft core (base/mutants.hpp), which has mutants of its
/// own (raft/mutants.hpp).
namespace rollcall::consensus {

enum class Mutant : std::uint8_t {
  none,
  reads_what_is_here,     // a linearizable read is answered without asking the leader
  fetch_skips_entries,    // who follows without a vote is not given all
  proposal_is_answer,     // a write is acknowledged when it is proposed
  heartbeat_unconfirmed,  // a leader takes heartbeats without asking whether it still leads
  reset_not_told,         // readers are not told that views were skipped
};

/// Mistakes about who begins a log, who votes, and when an update may go on: a cluster that runs
/// undisturbed shows none of them, ordinary life does (tests/simulation/voter_lives_test.hpp).
enum class LifeMutant : std::uint8_t {
  none,
  begins_unheard,    // a founder does not look for a log before it begins one
  begins_unasked,    // nor asks those who would begin one too
  drops_voters,      // whoever stops loses its vote, and three voters become one
  ready_at_once,     // an update goes on while the voters are not whole
  admits_strangers,  // members of another cluster are admitted
};

/// Unsafe ways to renew or end a lease (tests/simulation/holders_test.hpp).
enum class LeaseMutant : std::uint8_t {
  none,
  renews_by_id,         // a late renewal counts for a successor with the same id
  releases_by_id,       // a late release removes that successor
  all_end_with_member,  // the detector's verdict ends leases that did not ask for that
  restart_is_failure,   // a member that leaves takes its leases along
};

/// A switch that comes too early (tests/simulation/switch_swarm_test.hpp).
enum class VersionMutant : std::uint8_t {
  none,
  switches_beside_old_member,  // although a member of the previous release runs
  forgets_absent_member,       // although one has only just stopped
};

/// Mistakes that are safe, but stop the work while a fault lasts
/// (tests/simulation/sick_voters_test.hpp).
enum class LivenessMutant : std::uint8_t {
  none,
  copy_waits_for_disk,  // a voter that cannot store does not follow from memory
  unfit_member_leads,   // a member that cannot apply the log is elected and promoted like any other
};

}  // namespace rollcall::consensus
