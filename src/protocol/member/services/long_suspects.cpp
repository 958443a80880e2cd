// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/long_suspects.hpp"

#include <algorithm>

namespace rollcall::member {

void LongSuspects::after_input(std::span<const gossip::Slot> changed) {
  const gossip::MemberTable& members = context_.members();
  for (const gossip::Slot slot : changed) {
    const bool is_suspect = members.is_used(slot) && members.at(slot).state == LifeState::suspect;
    const Duration allowed = std::max(patience, 2 * context_.node().config().suspicion_time);
    const Instant due = is_suspect ? members.at(slot).since + allowed : never;
    if (due > context_.now) overdue_.erase(slot);
    due_.erase(slot);
    if (!is_suspect || overdue_.contains(slot)) continue;
    due_.emplace(slot, due);
    next_due_ = std::min(next_due_, due);
  }
  if (context_.now < next_due_) return;
  next_due_ = never;
  for (const auto& [slot, due] : due_) {
    if (due <= context_.now) {
      add(slot);
    } else {
      next_due_ = std::min(next_due_, due);
    }
  }
  for (const gossip::Slot slot : added_) due_.erase(slot);
}

void LongSuspects::add(gossip::Slot slot) {
  overdue_.insert(slot);
  added_.push_back(slot);
  context_.announce_update(slot);
}

}  // namespace rollcall::member
