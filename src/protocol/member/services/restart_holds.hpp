// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/member/extension.hpp"

namespace rollcall::member {

/// Finds the members whose services stay in lookups while their agent restarts
/// (MemberTable::legacy()).
///
/// Limits: restart_time_max after this member heard of the restart, by its own clock.
class RestartHolds final : public Extension {
 public:
  using Extension::Extension;

  void after_input(std::span<const gossip::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override { return ends_.next(); }

  [[nodiscard]] const std::set<gossip::Slot>& all() const { return held_; }
  /// Those whose time has run out since the last call. Their records have not changed.
  [[nodiscard]] std::vector<gossip::Slot> take_expired() { return std::exchange(expired_, {}); }

 private:
  void end(gossip::Slot slot);

  std::map<gossip::Slot, LifeId> seen_;  // a legacy is held once
  std::set<gossip::Slot> held_;
  consensus::Alarms<gossip::Slot> ends_;
  std::vector<gossip::Slot> expired_;
};

}  // namespace rollcall::member
