// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/prng.hpp"
#include "base/time.hpp"
#include "lab/sim/agreement/checkers.hpp"
#include "lab/sim/agreement/clients.hpp"
#include "lab/sim/agreement/operator.hpp"
#include "lab/sim/agreement/promises.hpp"
#include "lab/sim/agreement/watchers.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

struct TrialResult {
  std::string violations;
  /// Empty, or how far the search for an order of clients' operations came before it was given up:
  /// that is no objection, and no proof either.
  std::string undecided;
  TrialCounts counts;
  Tallies tallies;
  /// What a drawn trial drew, in words.
  std::string setup = {};
};

/// Whole members with their clients, watchers, operator and checkers.
class Trial {
 public:
  Trial(const WholeOptions& options, const ClientOptions& clients,
        const PromiseOptions& promises = {});

  [[nodiscard]] WholeCluster& world() { return world_; }
  [[nodiscard]] Checkers& checkers() { return checkers_; }

  [[nodiscard]] Operator& operations() { return operator_; }
  [[nodiscard]] Promises& promises() { return promises_; }

  /// Starts all members, a little apart, and then clients, watchers and promises.
  void begin();
  /// Heals everything, and objects (`liveness`) to what is not as it must be in time:
  /// everybody is in the agreed view and has all of the log, clients are where they want to be,
  /// checks are done by whom they should be, watchers have seen everything, and a write and a read
  /// through each member succeed. Then asks for linearizability.
  void end();
  /// What the checkers object to, a line each that begins with the checker's name; empty: nothing.
  [[nodiscard]] std::string violations() const { return checkers_.text(); }

  [[nodiscard]] TrialResult result();
  /// Empty, or the first thing that is not yet as it must be in the end.
  [[nodiscard]] std::string missing();
  /// Where everybody stands.
  [[nodiscard]] std::string text() const;

 private:
  [[nodiscard]] std::string missing_of(std::size_t member);
  [[nodiscard]] std::string missing_checks();
  void use_all();
  void check_history();

  Checkers checkers_;
  WholeCluster world_;
  Clients clients_;
  Watchers watchers_;
  Operator operator_;
  Promises promises_;
  std::string undecided_;
  /// Members need not have applied more than this. Far ones always lag while clients write.
  std::uint64_t awaited_index_ = UINT64_MAX;
};

/// A drawn world, drawn faults for a while, then peace. One seed, one course of events. The
/// transcript gets each datagram, fault and event, and twice a second the state of each log.
[[nodiscard]] TrialResult run_drawn_trial(std::uint64_t seed, std::ostream* transcript = nullptr);

}  // namespace rollcall::sim::agreement
