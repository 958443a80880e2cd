// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "base/time.hpp"
#include "lab/sim/checkers/agreement.hpp"
#include "lab/sim/checkers/trouble.hpp"
#include "lab/sim/world/world.hpp"

namespace rollcall::sim {

/// Members that nothing keeps from it have one version of the cluster's settings, no longer than
/// the bound after the last change of them, the last trouble, or the moment when the last of them
/// met; and one version means the same settings. Settings of one member alone (scope local) are
/// its own matter, but not their version.
class SettingsChecker : public GapChecker {
 public:
  SettingsChecker(const World& world, const TroubleLog& troubles, Duration bound)
      : GapChecker("settings", world, troubles, bound) {}

  void on_event(const Observation& observation);
  void look();

 private:
  /// How two of them differ; empty if not.
  [[nodiscard]] std::string gap(HostId one, HostId other) const;

  gossip::SettingsVersion newest_;
};

}  // namespace rollcall::sim
