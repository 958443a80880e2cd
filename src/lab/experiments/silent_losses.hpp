// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>

#include "lab/experiments/stage.hpp"
#include "protocol/gossip/config.hpp"

namespace rollcall::lab {

/// A cluster that is watched at rest, and then loses members in silence, one after another.
struct SilentLossPlan {
  std::size_t members = 20;
  gossip::Config config{};
  std::uint64_t seed = 1;
  /// Between the start and the watch, for what has to be measured before it is of use.
  Duration settling = 15s;
  Duration watch = 30s;
  std::size_t losses = 10;
};

struct SilentLossFindings {
  /// At rest, per member and second: UDP payloads.
  double datagrams = 0;
  double bytes = 0;
  LossTimes times;
  /// Lives that were declared failed though they ran, in all the time; suspicions while all ran.
  std::size_t false_failures = 0;
  std::size_t suspicions = 0;
  /// Member-hours in which all ran.
  double member_hours = 0;
};

SilentLossFindings measure_silent_losses(const SilentLossPlan& plan);

}  // namespace rollcall::lab
