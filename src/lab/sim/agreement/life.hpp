// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "lab/sim/agreement/trial.hpp"

namespace rollcall::sim::agreement {

struct LifeResult {
  TrialResult trial;
  /// From the loss of one of a cluster that was ready until the next write was answered.
  std::vector<Duration> gaps;
  std::size_t restarts = 0;
};

/// The ordinary life of a cluster whose machines all have the same line: they are restarted,
/// updated and given new disks, one after the other, each when all say that they are ready; in
/// between one fails, the power does, or a cable is pulled for a while. Clients go on all the time.
///
/// Beyond what Checkers watch for, `liveness` objects where the cluster is not ready a minute after
/// the last event, and where a write is not answered within 5 s of the loss of one member.
[[nodiscard]] LifeResult run_ordinary_life(std::uint64_t seed, Duration lasts);

/// Two clusters with one name and key, and restored or recovered copies, on one network. Addresses
/// are reused, hosts share names, and operators give wrong seeds, while clients write everywhere.
///
/// The answer is empty if no acknowledged write is lost, no member lists one of another cluster,
/// and none changes its cluster, except that one without a vote may follow a copy.
[[nodiscard]] std::string run_neighbours(std::uint64_t seed);

}  // namespace rollcall::sim::agreement
