// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "agent/api/agent_port.hpp"
#include "member/readiness.hpp"

namespace rollcall::agent {

/// Whether this agent knows the services of other members, which takes a moment after it has
/// joined. Until then it must not report that there are none: a client would drop all its servers
/// whenever its agent restarts.
///
/// Threads: any.
class Arrival {
 public:
  using Clock = std::chrono::steady_clock;

  explicit Arrival(const AgentPort& agent) : agent_(agent), begun_(Clock::now()) {}

  bool is_over() {
    if (is_over_) return true;
    const auto now = Clock::now();
    const bool has_joined = agent_.status().phase == Phase::joined;
    const std::int64_t ticks = now.time_since_epoch().count();
    std::int64_t since = 0;
    // The first caller records it.
    if (has_joined && placed_.compare_exchange_strong(since, ticks)) since = ticks;
    const auto since_joined = has_joined ? std::optional(Duration(ticks - since)) : std::nullopt;
    if (member::may_answer_lookups(now - begun_, since_joined)) is_over_ = true;
    return is_over_;
  }

 private:
  const AgentPort& agent_;
  Clock::time_point begun_;
  std::atomic<std::int64_t> placed_ = 0;
  std::atomic<bool> is_over_ = false;
};

}  // namespace rollcall::agent
