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
/// A backlog begins with one shard. The number doubles while the program loads them quickly, so a
/// loop that does other work between its calls still gets all shards in about 20 rounds.
///
/// A small group gives all its gains at once until the program has been slow, because programs and
/// their tests rely on that.
class GainPace {
 public:
  static constexpr std::size_t small_group_max = 8;

  GainPace(std::size_t shard_count, Duration hand_over_time)
      : size_max_(std::max<std::size_t>(4, shard_count / 16)),
        quick_time_(hand_over_time / 4),
        gives_all_(shard_count <= small_group_max) {}

  /// The program has turned to a shard that it had before, so it has loaded the latest gains.
  void on_other_work(Instant now) { loaded_at_ = std::min(loaded_at_, now); }
  /// If a round was slow, that sign may have come from another thread. It no longer counts.
  void on_loss(Instant now) { trusts_other_work_ = trusts_other_work_ && !is_slow(now); }

  /// Returns how many of the waiting gains to report now.
  std::size_t take(std::size_t waiting, Instant now) {
    const bool was_slow = is_slow(trusts_other_work_ ? std::min(loaded_at_, now) : now);
    gives_all_ = gives_all_ && !was_slow;
    if (!has_backlog_) {
      size_ = 1;
      may_grow_ = true;
    } else if (was_slow) {
      size_ = std::max<std::size_t>(1, size_ / 2);
      may_grow_ = false;
    } else if (may_grow_) {
      size_ = std::min(2 * size_, size_max_);
    }
    const std::size_t given = gives_all_ ? waiting : std::min(waiting, size_);
    given_at_ = given > 0 ? now : never;
    loaded_at_ = never;
    has_backlog_ = given < waiting;
    return given;
  }

 private:
  [[nodiscard]] bool is_slow(Instant end) const {
    return given_at_ != never && end - given_at_ > quick_time_;
  }

  std::size_t size_max_;
  Duration quick_time_;
  bool gives_all_;
  std::size_t size_ = 1;
  Instant given_at_ = never;  // the previous call, if it gave a gain
  Instant loaded_at_ = never;
  bool trusts_other_work_ = true;
  bool has_backlog_ = false;
  bool may_grow_ = true;
};

}  // namespace rollcall::election
