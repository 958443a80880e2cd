// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "lab/sim/checkers/allowed_times.hpp"
#include "lab/sim/checkers/tally.hpp"
#include "lab/sim/checkers/violations.hpp"
#include "lab/sim/world/host_id.hpp"
#include "lab/sim/world/world.hpp"
#include "protocol/gossip/membership/record.hpp"
#include "protocol/gossip/node.hpp"

/// What checkers have in common.
namespace rollcall::sim {

/// Watches a world, and keeps what it objects to.
class Checker {
 public:
  [[nodiscard]] const Violations& violations() const { return violations_; }
  [[nodiscard]] const Tally& tally() const { return tally_; }

 protected:
  Checker(std::string_view name, const World& world) : world_(world), violations_(name) {}

  /// The host whose running process has the name.
  [[nodiscard]] std::optional<HostId> running(const std::string& name) const;

  const World& world_;
  Violations violations_;
  Tally tally_;
};

/// "12.000345 host 3 run 1: failed n4 …"
std::string observer_text(const Observation& observation);
/// "12.000345 n3 (joined) "
std::string look_text(const World& world, HostId host);
/// "n4/2 failed i3": name, boot counter, state, incarnation.
std::string record_text(const gossip::Record& record);

/// It runs, but is no member: it left, or another has its name.
bool has_gone_out(const gossip::Node& node);

}  // namespace rollcall::sim
