// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <variant>
#include <vector>

#include "client/api/operations.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli::monitor {

struct Members {
  api::MemberList list = {};
  /// The newest event that was known when they were asked for. Later ones may be newer than the
  /// list.
  std::uint64_t index = 0;
};

/// The agent has a new life, which counts its events anew.
struct Restarted {
  std::chrono::duration<double> uptime = {};
};

struct Lost {
  terminal::Failure failure = {};
  /// The agent answers, but will not tell.
  bool is_refusal = false;
};

/// One thing that was learned from the agent. A Status means that it answers; a leader without a
/// name that nobody leads; an EventList is what happened before, and an Event what happens now.
using News = std::variant<api::Status, api::Protocol, ClusterLeader, Members, api::Suspects,
                          std::vector<api::Instances>, api::EventList, api::Event, Restarted, Lost>;

}  // namespace rollcall::cli::monitor
