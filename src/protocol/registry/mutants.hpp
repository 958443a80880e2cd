// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/mutants.hpp"

/// Deliberately broken registries (base/mutants.hpp), for the checkers of the simulated agreement.
namespace rollcall::registry {

enum class Mutant : std::uint8_t {
  none,
  retries_done_again,             // a request that is committed twice is done twice
  sessions_lost_in_snapshot,      // and so what was done before it is done again
  empty_groups_lost_in_snapshot,  // and with them their numbers, which are given again
  old_life_accepted,              // takes the place of the later one
  evicts_whoever_is_there,        // also who has joined again since
  whole_lease_not_given,          // a new leader counts from a time that it cannot know
  one_report_cuts,                // a single observer has a live member removed
};

enum class SharingMutant : std::uint8_t {
  none,
  releases_any_token,  // a late release also ends a later grant to the same worker
  timeout_moves,       // a condemned worker's shards move at once
  removes_at_once,     // so do those of a worker that an operator removes
  one_more_holder,     // a semaphore admits one more than its limit
};

/// One for each condition of version 7 (tests/simulation/condition_swarm_test.hpp).
enum class ConditionMutant : std::uint8_t {
  none,
  loser_overwrites,       // a join changes an entry that has another claim
  update_replaces_lease,  // a join without a claim changes the ttl that a library counts on
  update_strips_turn,     // a join without a ttl takes the lease from a turn
  late_update_creates,    // and creates an entry in an empty group of turns
  kinds_mix,              // turns and plain members share a group
  join_renews_drained,    // a drained lease goes on if its holder joins again
  meta_of_any_holder,     // a former holder changes the meta of its successor
  meta_of_drained,        // a drained holder changes its meta
  holder_goes_at_once,    // a holder is taken out while it may still work
  successor_ignored,      // the next in line gets the turn
  old_join_applied,       // a join of an earlier version takes effect after the switch
  switch_forgets_marks,   // drains and the times of turns are not converted
};

}  // namespace rollcall::registry
