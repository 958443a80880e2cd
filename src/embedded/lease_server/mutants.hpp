// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "base/mutants.hpp"

/// Deliberately broken agents (base/mutants.hpp), for the checkers of the simulation.
namespace rollcall::lease_server {

enum class HoldMutant : std::uint8_t {
  none,
  ignores_refusal,      // a hold keeps its grants for as long as the agent's copy has its entry
  shows_old_view,       // an agent that is behind the ticket answers from its copy
  picks_token_again,    // each answer has the present view as the leader's token
  always_joins,         // a call without a ticket writes, even if an earlier one has joined
  confirms_failed_end,  // an end is confirmed although the entry may still be there
};

}  // namespace rollcall::lease_server
