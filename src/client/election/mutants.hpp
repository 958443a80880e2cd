// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/mutants.hpp"

/// Deliberately broken elections (base/mutants.hpp), for the checkers of the simulation.
namespace rollcall::election {

enum class Mutant : std::uint8_t {
  none,
  ignores_leads,        // only the stream of views can tell a standby that it leads
  releases_once,        // a release that fails is dropped
  disowns_lost_join,    // the entry of a join whose answer was lost counts as a stranger's
  abandons_late_lease,  // after an outage, the candidate waits for its own entry to expire
  adopts_any_entry,     // an entry with the candidate's id counts as its own
  leaves_when_drained,  // a drained holder releases its entry while its work is still stopping
};

enum class ChoiceMutant : std::uint8_t {
  none,
  tries_in_turn,  // the client waits for each silent agent, one after another
};

enum class LedgerMutant : std::uint8_t {
  none,
  forgets_release,  // a shard counts as held until a position without it comes
  ignores_lease,    // and also after the lease has run out
  releases_seen,    // an asked shard is released although the program has seen it
};

enum class ProgramMutant : std::uint8_t {
  none,
  rejoins_unseen,     // a worker that hangs joins again
  gains_all_at_once,  // a program that loads its shards cannot see an ask
  retries_at_once,    // a shard that has failed comes back without a backoff
};

}  // namespace rollcall::election
