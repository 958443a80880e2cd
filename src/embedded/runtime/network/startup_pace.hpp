// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>

#include "base/time.hpp"
#include "rollcall/health_check.hpp"

namespace rollcall::runtime {

/// The pause after a failed probe of a service that has not answered since it was registered, `age`
/// ago. So a service is offered at most a quarter of its start-up time late.
///
/// Limits: the `check_count` checks of a member together make at most 1,000 such probes a second.
inline Duration startup_pause(const GroupCheck& check, Duration age, std::size_t check_count) {
  using std::chrono::milliseconds;
  const Duration pause_min = milliseconds(check.type == CheckType::command ? 250 : 25);
  const Duration share = milliseconds(static_cast<milliseconds::rep>(check_count));
  return std::min<Duration>(check.interval, std::max({age / 4, pause_min, share}));
}

}  // namespace rollcall::runtime
