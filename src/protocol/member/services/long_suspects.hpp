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

  void after_input(std::span<const core::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override { return next_due_; }

  [[nodiscard]] const std::set<core::Slot>& all() const { return overdue_; }
  /// Those that were added since the last call. Their records have not changed.
  [[nodiscard]] std::vector<core::Slot> take_added() { return std::exchange(added_, {}); }

 private:
  void add(core::Slot slot);

  std::map<core::Slot, Instant> due_;  // the other suspects
  Instant next_due_ = never;           // no later than any of these
  std::set<core::Slot> overdue_;
  std::vector<core::Slot> added_;
};

}  // namespace rollcall::member
