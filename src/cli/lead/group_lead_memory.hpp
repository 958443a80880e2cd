// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "base/leading.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/lead/group_place.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {

/// A run of a group's command that ended with exit code 0.
struct GoodRun {
  std::string by;
  /// Its fencing token, which no two runs share.
  std::uint64_t view = 0;
  WallTime began;
};

/// What the cluster remembers of a group's command, for --once-for: the last good run, as the
/// member `last` of a group of its own, GROUP.done.
///
/// How old a run is tells `began`, by the clocks of the machines. The member's ttl only clears up:
/// a new leader of the log gives every lease its whole time again.
class RunMemory {
 public:
  /// `what`: the command that asks, for messages.
  RunMemory(AgentOptions agent, std::string what, const std::string& group);

  /// What is agreed at this moment.
  [[nodiscard]] terminal::Outcome<std::optional<GoodRun>> last() const;
  /// An answer means that every later last() knows it.
  [[nodiscard]] ChangeAnswer keep(const GoodRun& run, std::chrono::nanoseconds time) const;

  /// The group that has the memory of another.
  static std::string group_of(const std::string& group) {
    return group + std::string(last_run_suffix);
  }

 private:
  AgentOptions agent_;
  std::string what_;
  std::string group_;
};

}  // namespace rollcall::cli
