// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/agent_client.hpp"
#include "cli/lead/group_place.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// The exit code of `group lead` when it had to end the command: it did not lead any more, or could
/// not know. EX_TEMPFAIL of sysexits(3): to be tried again.
inline constexpr int leadership_lost = 75;

struct LeadPlan {
  AgentOptions agent;
  GroupPlace place;
  std::vector<std::string> command;
  /// Between SIGTERM and SIGKILL to a command that has to end.
  std::chrono::nanoseconds grace{0};
  /// How long to wait for leadership; nothing: for ever.
  std::optional<std::chrono::nanoseconds> wait = std::nullopt;
  /// A run that ended well takes the place of every other that would begin within this time of its
  /// beginning, or that waited for its end.
  std::optional<std::chrono::nanoseconds> once_for = std::nullopt;

  /// The longest that a release is retried once the command has ended.
  [[nodiscard]] Duration release_wait() const {
    return std::min<Duration>(place.spec.ttl, std::chrono::minutes(1));
  }
};

/// Runs the command once this client leads its group, and ends it, with everything that it started,
/// before another could: in a process group of its own, with the group's name and the number of the
/// view that made it the leader (a fencing token) in its environment.
///
/// The command's exit code; leadership_lost; 128 plus a signal that came before the command ran; 0
/// where another run took its place.
///
/// Threads: called before any other is started.
terminal::Outcome<terminal::ExitCode> lead(const LeadPlan& plan);

}  // namespace rollcall::cli
