// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/time.hpp"

namespace rollcall::io {

/// By how much a timer that is set already may be too early and still be left as it is.
inline constexpr Duration early_max = std::chrono::milliseconds(20);

/// The clock that drives the core: it never goes back, and it counts while the process is stopped.
using SteadyClock = std::chrono::steady_clock;

inline Instant to_instant(SteadyClock::time_point time) {
  return Instant(std::chrono::duration_cast<Duration>(time.time_since_epoch()));
}
inline SteadyClock::time_point to_steady(Instant instant) {
  return SteadyClock::time_point(
      std::chrono::duration_cast<SteadyClock::duration>(instant.time_since_epoch()));
}
inline Instant current_instant() {
  return to_instant(SteadyClock::now());
}

/// What the clock on the wall says, which people and programs set.
inline std::uint64_t unix_seconds() {
  const auto since = std::chrono::system_clock::now().time_since_epoch();
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(since).count();
  return static_cast<std::uint64_t>(std::max<std::int64_t>(seconds, 0));
}

}  // namespace rollcall::io
