// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocol/member/extension.hpp"

namespace rollcall::member {

/// Finds the members that have been suspect for so long that their services should get no traffic.
/// The last survivor of a cluster cannot declare anybody failed, so its suspicions never end.
class LongSuspects final : public Extension {
 public:
  /// Or twice `suspicion-time`, if that is longer.
  static constexpr Duration patience = std::chrono::seconds(20);

  using Extension::Extension;

  void after_input(std::span<const gossip::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override { return next_due_; }

  [[nodiscard]] const std::set<gossip::Slot>& all() const { return overdue_; }
  /// Those that were added since the last call. Their records have not changed.
  [[nodiscard]] std::vector<gossip::Slot> take_added() { return std::exchange(added_, {}); }

 private:
  void add(gossip::Slot slot);

  std::map<gossip::Slot, Instant> due_;  // the other suspects
  Instant next_due_ = never;             // no later than any of these
  std::set<gossip::Slot> overdue_;
  std::vector<gossip::Slot> added_;
};

}  // namespace rollcall::member
