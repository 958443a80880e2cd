// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/rate_limit.hpp"
#include "base/time.hpp"

namespace rollcall::member {

/// Something that has happened to this member or its log, and may explain a lost lease.
struct Incident {
  enum class Kind : std::uint8_t {
    outage_began,      // reason, length so far
    outage_continues,  // reason, length so far
    outage_ended,      // length
    election,          // leader, term, previous_leader
    voters_missing,    // reason, is_planned
    voters_complete,   // length
    detour_began,      // leader, through
    detour_ended,      // leader, length
    pause              // length
  };
  Kind kind = {};
  Duration length = {};
  std::string reason = {};
  std::string leader = {};
  std::string previous_leader = {};
  std::uint64_t term = 0;
  std::string through = {};
  /// All missing voters were stopped on purpose.
  bool is_planned = false;

  // Set by IncidentThrottle.
  /// How long the rate limit has held it back.
  Duration delay = {};
  /// How many incidents on the same subject were dropped before it, and the longest of them.
  std::uint64_t omitted = 0;
  Duration longest_omitted = {};
};
using Incidents = std::vector<Incident>;

/// Counted since the member's start, including what the rate limits have dropped.
struct IncidentTotals {
  std::uint64_t outages = 0;
  /// It grows during an outage.
  Duration outage_time = {};
  /// Without the first leader that the member finds.
  std::uint64_t elections = 0;
};

/// Limits the rate of the incidents on one subject.
///
/// Above the limit, the latest incident waits and replaces the one before it. So the last line in
/// the log describes the present state at most `interval` after a flapping has stopped.
///
/// Limits:  `burst` incidents at once, then one in each `interval`.
/// Threads: none; the caller serialises calls.
class IncidentThrottle {
 public:
  static constexpr int burst = 20;
  static constexpr Duration interval = std::chrono::minutes(1);

  void add(Incident incident, Instant now, Incidents& out);
  /// Passes the waiting incident on if the limit allows it. Call it every few seconds.
  void flush(Instant now, Incidents& out);

 private:
  RateLimit limit_{burst, interval};
  std::optional<Incident> waiting_;
  Instant waiting_since_ = {};
};

}  // namespace rollcall::member
