// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "agent/api/agent_port.hpp"

namespace rollcall::agent {

/// Whether this agent knows the services of other members, which takes a moment after it has
/// joined. Until then it must not report that there are none: a client would drop all its servers
/// whenever its agent restarts.
///
/// Threads: any.
class Arrival {
 public:
  using Clock = std::chrono::steady_clock;
  /// After it was in the cluster.
  static constexpr std::chrono::seconds listen_time{1};
  /// After its start, whatever has come of that: it may be the first, or alone.
  static constexpr std::chrono::seconds longest{3};

  explicit Arrival(const AgentPort& agent) : agent_(agent), begun_(Clock::now()) {}

  bool is_over() {
    if (is_over_) return true;
    const auto now = Clock::now();
    const bool has_joined = agent_.status().phase == Phase::joined;
    const std::int64_t ticks = now.time_since_epoch().count();
    std::int64_t since = 0;
    // The first caller records it.
    if (has_joined && placed_.compare_exchange_strong(since, ticks)) since = ticks;
    const bool has_listened =
        has_joined && Clock::duration(ticks - since) >= Clock::duration(listen_time);
    if (has_listened || now - begun_ >= longest) is_over_ = true;
    return is_over_;
  }

 private:
  const AgentPort& agent_;
  Clock::time_point begun_;
  std::atomic<std::int64_t> placed_ = 0;
  std::atomic<bool> is_over_ = false;
};

}  // namespace rollcall::agent
