// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "cli/client/agent_client.hpp"
#include "cli/report/recording.hpp"

namespace rollcall::cli::report {

/// Does what makes a member crash; waits until it is done, or `is_over` says that there is nothing
/// to wait for.
using Kill = std::function<terminal::Outcome<void>(const std::function<bool()>& is_over)>;

struct Plan {
  std::chrono::milliseconds duration{60'000};
  /// The member to crash, a third of the time after the beginning; empty for none.
  std::string victim = {};
  Kill kill = {};
};

/// Asks all members through one agent, again and again for the planned time.
///
/// Errors: the agent does not answer at first, or the member did not crash. What goes wrong later
/// is
///         only missing in the recording.
terminal::Outcome<Recording> record(const AgentOptions& agent, const Plan& plan);

}  // namespace rollcall::cli::report
