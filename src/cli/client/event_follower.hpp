// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>

#include "cli/client/agent_client.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

struct FollowPlan {
  /// Events with a greater index are given.
  std::uint64_t since = 0;
  /// False: end with the newest event there is at the beginning.
  bool follow = true;
  /// How long to try again when the agent stops answering.
  std::chrono::milliseconds retry{60'000};
};

/// Prints an agent's events, each exactly once, across broken connections and restarts, until there
/// is nothing more to read or the reader of stdout has gone.
///
/// Order:  the agent's. After a break, reading continues after the last index seen. A restarted
///         agent counts from 1 again, and is then read from the beginning.
/// Errors: no_agent, if it did not answer at first, or did not answer again within the retry time.
terminal::Outcome<terminal::ExitCode> print_events(const AgentOptions& agent,
                                                   const FollowPlan& plan);

}  // namespace rollcall::cli
