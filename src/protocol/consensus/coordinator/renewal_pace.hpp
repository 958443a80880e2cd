// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>

#include "base/ids.hpp"
#include "protocol/consensus/timing.hpp"

namespace rollcall::consensus {

/// Decides how long the leader lets a renewal wait for others, so that they share one round with
/// the voters. That pays only while many members renew. A member that has just been answered never
/// waits, because its client may be sending one batch after another.
class RenewalPace {
 public:
  [[nodiscard]] Duration delay_for(std::string_view member, Duration ttl, Instant now) const {
    if (now >= crowded_until_ || (now < window_end_ && answered_.contains(hash_bytes(member)))) {
      return {};
    }
    return std::min(ttl / 100, Timing::renewal_delay_max);
  }

  void on_answered(std::string_view member, Instant now) {
    if (now >= window_end_) {
      answered_.clear();
      window_end_ = now + window;
    }
    answered_.insert(hash_bytes(member));
    if (answered_.size() >= crowd) crowded_until_ = window_end_ + window;
  }

 private:
  static constexpr Duration window = std::chrono::milliseconds(500);
  static constexpr std::size_t crowd = 16;

  std::set<std::uint64_t> answered_;  // in this window
  Instant window_end_ = Instant::min();
  Instant crowded_until_ = Instant::min();
};

}  // namespace rollcall::consensus
