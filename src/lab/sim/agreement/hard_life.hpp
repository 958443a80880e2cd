// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>

#include "lab/sim/agreement/trial.hpp"

namespace rollcall::sim::agreement {

struct HardLifeResult {
  TrialResult trial;
  /// By fault: the longest time from its start until each healthy member had written.
  std::map<std::string, Duration> longest_gaps;
};

/// Half failures that last for up to a minute, one after the other: disks that hang, are full or
/// slow, cut paths, a new disk with a late network, and SIGTERM to three of seven members.
///
/// Beyond what Checkers and Promises watch for, `liveness` objects if a healthy member cannot
/// write, if a faulty voter is still ready after 5 s, or if not all are ready a minute afterwards.
[[nodiscard]] HardLifeResult run_hard_life(std::uint64_t seed, Duration lasts);

}  // namespace rollcall::sim::agreement
