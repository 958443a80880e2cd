// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "sim/checkers_base.hpp"
#include "sim/checkers_trouble.hpp"
#include "sim/world.hpp"

namespace rollcall::sim {

/// Expects that a difference between members lasts no longer than the bound after the last change
/// of what they differ in, or the last trouble.
class GapChecker : public Checker {
 protected:
  GapChecker(std::string_view name, const World& world, const TroubleLog& troubles,
             std::optional<Duration> bound)
      : Checker(name, world),
        bound_(bound),
        troubles_(troubles) {}

  /// At each look: how members differ; empty if they do not.
  void judge(const std::string& gap);
  /// Something has changed, or nothing can be asked: the bound counts from now.
  void wait_anew() { since_ = world_.now(); }

  std::optional<Duration> bound_;

 private:
  const TroubleLog& troubles_;
  Instant since_{};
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

 private:
  /// Empty while somebody is in trouble or apart.
  [[nodiscard]] std::vector<HostId> members() const;
};

}  // namespace rollcall::sim
