// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "base/time.hpp"
#include "lab/sim/checkers/accuracy.hpp"
#include "lab/sim/checkers/agreement.hpp"
#include "lab/sim/checkers/bounds.hpp"
#include "lab/sim/checkers/checkers.hpp"
#include "lab/sim/checkers/endings.hpp"
#include "lab/sim/checkers/facts.hpp"
#include "lab/sim/checkers/names.hpp"
#include "lab/sim/checkers/records.hpp"
#include "lab/sim/checkers/settings.hpp"
#include "lab/sim/checkers/trouble.hpp"
#include "lab/sim/world/world.hpp"

namespace rollcall::sim {

struct ClusterOptions;

/// All checkers, watching one world: at every event, before every datagram that a member gets,
/// and at the world as a whole every TroubleLog::look_interval.
///
/// Order: make it before anything starts, for it excuses only what it has seen; the world must
///        outlive its last run.
class CheckerSet {
 public:
  CheckerSet(World& world, const ClusterOptions& options);
  CheckerSet(const CheckerSet&) = delete;
  CheckerSet& operator=(const CheckerSet&) = delete;

  /// All that the checkers object to, a line each that begins with the checker's name; empty when
  /// nothing. Looks a last time.
  [[nodiscard]] std::string violations();
  [[nodiscard]] Tallies tallies() const;
  /// Call it before and after a fault that may be over by the next look.
  void note_faults() { troubles_.look(); }
  void note_command() { bounds_.note_command(); }
  [[nodiscard]] const TroubleLog& troubles() const { return troubles_; }
  [[nodiscard]] const AccuracyChecker& accuracy() const { return accuracy_; }

 private:
  [[nodiscard]] std::vector<const Checker*> watching() const;
  void on_event(const Observation& observation);
  void before_datagram(HostId to);
  void look_at(HostId host);
  void look_at_all();
  void compare_all();
  void look();

  World& world_;
  bool checks_all_;
  Instant next_look_{};
  TroubleLog troubles_;
  EventOrderChecker order_;
  AccuracyChecker accuracy_;
  RecordChecker records_;
  CompletenessChecker completeness_;
  DepartureChecker departures_;
  NameChecker names_;
  BoundsChecker bounds_;
  AgreementChecker agreement_;
  SettingsChecker settings_;
  FactsChecker facts_;
};

}  // namespace rollcall::sim
