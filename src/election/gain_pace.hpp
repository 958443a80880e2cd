// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>

#include "base/time.hpp"

namespace rollcall::election {

/// Decides how many gained shards a program gets from one take(). It cannot see an ask while it
/// loads them, and is condemned if that takes too long.
///
/// A backlog begins with one shard. The number doubles while the program comes back quickly, so a
/// loop that does other work between its calls still gets all shards in about 20 rounds.
class GainPace {
 public:
  GainPace(std::size_t shard_count, Duration hand_over_time)
      : size_max_(std::max<std::size_t>(4, shard_count / 16)),
        quick_time_(hand_over_time / 4) {}

  /// Returns how many of the waiting gains to report now.
  std::size_t take(std::size_t waiting, Instant now) {
    if (backlog_at_ == never) {
      size_ = 1;
      was_slow_ = false;
    } else if (now - backlog_at_ > quick_time_) {
      size_ = std::max<std::size_t>(1, size_ / 2);
      was_slow_ = true;
    } else if (!was_slow_) {
      size_ = std::min(2 * size_, size_max_);
    }
    backlog_at_ = waiting > size_ ? now : never;
    return std::min(waiting, size_);
  }

 private:
  std::size_t size_max_;
  Duration quick_time_;
  std::size_t size_ = 1;
  Instant backlog_at_ = never;  // the previous call, if it left gains waiting
  bool was_slow_ = false;
};

}  // namespace rollcall::election
