// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>

#include "base/time.hpp"

namespace rollcall {

/// Allows `burst` actions at once, and then one in each `interval`.
class RateLimit {
 public:
  constexpr RateLimit(int burst, Duration interval)
      : interval_(interval),
        window_(interval * burst) {}

  /// Counts the action if it is allowed.
  [[nodiscard]] bool allow(Instant now) {
    const Instant next = std::max(refilled_at_, now) + interval_;
    if (next - now > window_) return false;
    refilled_at_ = next;
    return true;
  }

 private:
  Duration interval_;
  Duration window_;
  Instant refilled_at_ = Instant::min();
};

}  // namespace rollcall
