// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>

#include "base/time.hpp"

/// What probe-interval auto, the value 0, stands for.
namespace rollcall::schema::probe_pace {

inline constexpr Duration fastest = std::chrono::milliseconds(500);
inline constexpr Duration slowest = std::chrono::milliseconds(2500);
/// The interval is the time since the last lost probe or change of a member, divided by this.
inline constexpr int calm_per_interval = 20;

constexpr Duration after_calm(Duration calm) {
  return std::clamp(calm / calm_per_interval, fastest, slowest);
}

/// The longest interval that a value of the setting allows.
constexpr Duration longest(Duration setting) {
  return setting == Duration::zero() ? slowest : setting;
}

}  // namespace rollcall::schema::probe_pace
