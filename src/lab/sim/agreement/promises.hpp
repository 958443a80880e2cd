// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "lab/sim/agreement/checkers.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

struct PromiseOptions {
  /// How often each ready member is asked to write.
  Duration probe_interval = std::chrono::seconds(2);
};

/// Judges what users are told, by asking every member as they would. The times are in Bounds.
///
/// ready:      a member does not stay ready while it hears nobody, lacks a committed write, or has
///             a write that waits.
/// writes:     while most voters work, a member that is otherwise ready completes its writes.
/// one-leader: a member does not go on naming a former leader of the cluster.
/// lookups:    a member that answers lookups lists the services of the others. Only a fault of one
///             of the two, or of the path between them, excuses it.
class Promises {
 public:
  Promises(WholeCluster& world, Checkers& checkers, const PromiseOptions& options);

  void begin() { look(); }
  /// Call it before and after a fault that may be over by the next look.
  void note_faults();

 private:
  /// How one member lists another.
  struct Listed {
    LifeId life;
    /// When it last showed that one as failed or left, or replaced its life.
    Instant gone{};
  };
  /// What a process has answered since its start or its last pause.
  struct Asked {
    Run run;
    Instant ready_since = never;
    Instant otherwise_ready_since = never;  // but for writes that wait
    Instant cut_off_since = never;
    bool knew_nobody = false;  // it started without seeds and saved peers
    LifeId life = {};
    Instant rejoined{};  // when it last began a new life without a restart
    Instant next_probe{};
    Instant writing_since = never;
    Instant names_old_leader_since = never;
    std::map<std::size_t, Listed> listed = {};
  };

  void look();
  void note_life(std::size_t member);
  void look_at_readiness(std::size_t member, const consensus::LogStatus& status);
  [[nodiscard]] bool do_most_work(const std::vector<std::string>& voters) const;
  [[nodiscard]] bool hears_another(std::size_t member) const;
  void probe(std::size_t member);
  void look_at_leader(std::size_t member);
  void look_at_lookups(std::size_t member);
  void look_up(std::size_t member, std::size_t owner);
  /// Objects if `what` has been true of the member for longer than the bound.
  void limit(std::string_view checker, std::size_t member, std::string_view what, Instant since,
             Duration bound);

  WholeCluster& world_;
  Checkers& checkers_;
  PromiseOptions options_;
  std::vector<Asked> asked_;
  std::size_t probes_ = 0;
};

}  // namespace rollcall::sim::agreement
