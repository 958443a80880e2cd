// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "lab/sim/checkers/checkers.hpp"
#include "lab/sim/checkers/set.hpp"
#include "lab/sim/world/world.hpp"
#include "protocol/gossip/config.hpp"

namespace rollcall::sim {

/// What the members of a cluster are called, and what they bring.
enum class Hosts : std::uint8_t {
  real,      // names and labels of base/samples.hpp; IPv6 addresses with an even seed
  numbered,  // n0, n1, …, as in scenario files and transcripts
};

struct ClusterOptions {
  std::size_t size = 5;
  WorldOptions world{};
  /// What every member's config has in common; name and address are filled in.
  gossip::Config config{};
  /// Between two starts; zero starts all at once.
  Duration start_gap = 10ms;
  /// How long after its trouble a member may still be blamed for it.
  Duration grace = bounds_of(config).blame;
  /// Off for clusters so large that to follow every event and every change is too much: accuracy
  /// alone is checked then, at events alone, with the excuses of one who has not watched.
  bool checks_order = true;
  /// How soon every end must be known, and whether agreement is watched (AgreementChecker).
  EndingBounds endings{};
  std::optional<Duration> agreement{};
  /// How soon all must have the newest settings.
  Duration settings = bounds_of(config).spread;
  /// How soon all must know what others say of themselves.
  Duration facts = bounds_of(config).spread;
  Hosts hosts = Hosts::real;
};

/// A cluster whose members all join through the first, with the checkers watching.
class Cluster {
 public:
  explicit Cluster(const ClusterOptions& options);

  [[nodiscard]] World& world() { return world_; }
  [[nodiscard]] const World& world() const { return world_; }
  [[nodiscard]] const VerdictLog& verdicts() const { return verdicts_; }

  /// Starts all members and runs until every one lists every one; empty, or what is missing.
  [[nodiscard]] std::string form(Duration limit = 30s);
  /// Adds one more host with this name (by its number if empty), not started.
  HostId add(std::string name = {});
  /// Runs until all running members agree with the truth; empty, or the gap that remains.
  [[nodiscard]] std::string converge(Duration limit);

  /// The first host, where members join.
  [[nodiscard]] HostPort seed() const { return world_.seed_of(HostId{0}); }
  [[nodiscard]] Life life(HostId host) const { return world_.node(host).life(); }

  /// Runs until every running member knows that the life is over; how long that took since the
  /// moment given, or nothing if it was not so within the limit.
  [[nodiscard]] std::optional<Duration> until_all_know(const LifeId& life, Instant since,
                                                       Duration limit);

  /// What was said of lives that run.
  [[nodiscard]] const AccuracyChecker& accuracy() const { return checkers_.accuracy(); }
  /// All that the checkers object to; empty when nothing.
  [[nodiscard]] std::string violations() { return checkers_.violations(); }
  [[nodiscard]] Tallies tallies() const { return checkers_.tallies(); }

 private:
  ClusterOptions options_;
  World world_;
  CheckerSet checkers_;
  VerdictLog verdicts_;
};

/// The value below which a share of the values lies, by the nearest rank; values must not be
/// empty.
[[nodiscard]] Duration percentile(std::vector<Duration> values, double share);

}  // namespace rollcall::sim
