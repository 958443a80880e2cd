// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "lab/sim/checkers/base.hpp"
#include "lab/sim/checkers/trouble.hpp"
#include "lab/sim/world/world.hpp"

namespace rollcall::sim {

/// Expects that a difference between members lasts no longer than the bound after the last change
/// of what they differ in, or the last fault that touched them.
class GapChecker : public Checker {
 protected:
  GapChecker(std::string_view name, const World& world, const TroubleLog& troubles,
             std::optional<Duration> bound)
      : Checker(name, world),
        bound_(bound),
        troubles_(troubles) {}

  /// Says how two members differ; empty if they do not.
  using Difference = std::function<std::string(HostId, HostId)>;

  /// Compares each member with the one that faults have spared longest. It excuses a member that is
  /// in trouble, or apart from that one.
  void judge_each(const Difference& difference);
  /// Objects if the gap has lasted longer than the bound. `since` is when it opened, and is
  /// updated.
  void judge(const std::string& gap, Instant& since, Instant last_fault);
  /// Something has changed, or nothing can be asked: the bound counts from now.
  void wait_anew() { since_ = world_.now(); }

  std::optional<Duration> bound_;
  const TroubleLog& troubles_;
  Instant since_{};

 private:
  [[nodiscard]] bool are_together(HostId one, HostId other) const;

  std::vector<Instant> judged_since_;  // by host
};

/// Members that nothing keeps from it agree with the truth and with one another, again and again:
/// no longer than the bound passes between two moments of agreement, or after the last trouble.
///
/// Only for worlds whose members all belong together: it does not excuse islands that know
/// nothing of one another. Watches nothing without a bound.
class AgreementChecker : public GapChecker {
 public:
  AgreementChecker(const World& world, const TroubleLog& troubles, std::optional<Duration> bound)
      : GapChecker("agreement", world, troubles, bound) {}

  void look();
  [[nodiscard]] bool watches() const { return bound_.has_value(); }

 private:
  /// Empty while somebody is in trouble or apart.
  [[nodiscard]] std::vector<HostId> members() const;
};

}  // namespace rollcall::sim
