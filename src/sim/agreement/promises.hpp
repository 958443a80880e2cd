// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

#include "sim/agreement/checkers.hpp"
#include "sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

struct PromiseOptions {
  /// How often each ready member is asked to write.
  Duration probe_interval = std::chrono::seconds(2);
  /// Today's member breaks these promises with some faults
  /// (docs/simulator.md, "Known faults"). False objects then, too.
  bool excuses_known_faults = true;
};

/// Judges what users are told, by asking every member as they would:
///
/// ready:       a member that stays ready completes a write within write_time_max, and has
///              everything that was committed that long ago.
/// one-leader:  no two members name themselves the cluster's leader for longer than overlap_max.
/// lookups:     a member that answers lookups lists every service that has been offered for
///              spread_time_max.
/// proven-dead: nobody declares a process failed that runs and that all can reach.
class Promises {
 public:
  /// A member without a vote believes for 6 s what a voter said of the leader.
  static constexpr Duration write_time_max = std::chrono::seconds(8);
  static constexpr Duration overlap_max = std::chrono::seconds(10);
  static constexpr Duration spread_time_max = std::chrono::seconds(10);
  static constexpr Duration return_time_max = std::chrono::seconds(2);
  /// After a known fault has ended, its consequences are excused for so long.
  static constexpr Duration recovery_time = std::chrono::seconds(10);

  Promises(WholeCluster& world, Checkers& checkers, const PromiseOptions& options);
  void begin();
  /// Call it after each fault, which may be over before the next look.
  void note_faults();

 private:
  struct Asked {
    Run run;
    Instant ready_since = never;
    Instant leading_since = never;
    Instant next_probe{};
    /// By member that it found failed: until when that one's services may be on their way back.
    std::map<std::size_t, Instant> excused_until = {};
  };

  void look();
  void look_at_readiness(std::size_t member);
  void probe(std::size_t member);
  void look_at_leaders();
  void look_at_lookups(std::size_t member);
  void on_event(const Observation& observation);
  /// Whether no known fault explains what was seen from that time on.
  [[nodiscard]] bool counts_since(Instant since);

  WholeCluster& world_;
  Checkers& checkers_;
  PromiseOptions options_;
  std::vector<Asked> asked_;
  /// The last index that was committed, by time.
  std::deque<std::pair<Instant, std::uint64_t>> commits_;
  /// When the cluster was last not sound, and when somebody was last not reachable.
  Instant troubled_at_ = Instant{} - recovery_time;
  Instant unreachable_at_ = Instant{} - recovery_time;
  std::size_t probes_ = 0;
};

}  // namespace rollcall::sim::agreement
