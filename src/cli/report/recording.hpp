// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "system/terminal/text.hpp"

/// What members said during a measurement.
namespace rollcall::cli::report {

using Microseconds = std::chrono::microseconds;

struct SeenEvent {
  std::uint64_t index = 0;
  /// By the clock of the member that saw it.
  WallTime time;
  std::string type;
  std::string member;
  std::string id;
};

/// One member's account of itself (PROTOCOL.md, "Queries").
struct Account {
  std::string id;
  /// By its own clock; and by the agent's, when it was asked and when its answer was here.
  WallTime time;
  WallTime asked;
  WallTime answered;
  Microseconds uptime{};
  Microseconds cpu{};
  std::uint64_t datagrams_sent = 0;
  std::uint64_t datagrams_received = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
  std::uint64_t pauses = 0;
  bool has_all_events = true;
  std::vector<SeenEvent> events;
};

/// A crash on purpose.
struct Crash {
  std::string member;
  std::string id;
  /// When its connections broke.
  WallTime time;
};

/// Times are by the clock of the agent that was asked.
struct Recording {
  WallTime begun;
  WallTime ended;
  /// Of each member, the oldest first.
  std::map<std::string, std::vector<Account>> accounts;
  /// Members that gave none when they were asked last, and why.
  std::map<std::string, std::string> silent;
  std::optional<Crash> crash;
};

}  // namespace rollcall::cli::report
