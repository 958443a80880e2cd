// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>

#include <time.h>

namespace rollcall::io {

/// Detects that the wall clock was set, so that times recorded with it can be corrected.
///
/// It is compared with a clock that, like the wall clock, keeps running while the machine sleeps.
class ClockSteps {
 public:
  using Wall = std::chrono::system_clock;

  /// How far the clock was set since the last call; zero for less than a second.
  Wall::duration take(Wall::time_point wall, std::chrono::nanoseconds running) {
    constexpr auto least = std::chrono::seconds(1);
    const Wall::duration offset =
        wall.time_since_epoch() - std::chrono::duration_cast<Wall::duration>(running);
    const Wall::duration step = offset - offset_.value_or(offset);
    if (offset_ && std::chrono::abs(step) < least) return {};
    offset_ = offset;
    return step;
  }
  Wall::duration take() { return take(Wall::now(), running_time()); }

 private:
  static std::chrono::nanoseconds running_time() {
    timespec time{};
    ::clock_gettime(CLOCK_BOOTTIME, &time);
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  }

  std::optional<Wall::duration> offset_;
};

}  // namespace rollcall::io
