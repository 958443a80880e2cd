// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/restart_holds.hpp"

#include "base/text.hpp"
#include "protocol/member/services/service_facts.hpp"

namespace rollcall::member {

void RestartHolds::after_input(std::span<const gossip::Slot> changed) {
  const gossip::MemberTable& members = context_.members();
  for (const gossip::Slot slot : changed) {
    const auto* const legacy = members.legacy(slot);
    if (legacy == nullptr || members.at(slot).name == context_.node().config().name) {
      if (seen_.erase(slot) > 0) end(slot);
      continue;
    }
    if (std::exchange(seen_[slot], legacy->life) != legacy->life) {
      held_.insert(slot);
      ends_.set(slot, context_.now + restart_time_max);
    }
    // It is back, and has no services any more.
    const gossip::Record& record = members.at(slot);
    if (gossip::is_live(record.state) && !wire::find_tag(record.tags, services_tag)) end(slot);
  }
  while (const auto slot = ends_.take_due(context_.now)) {
    end(*slot);
    expired_.push_back(*slot);
    context_.announce_update(*slot);
    context_.warn("'" + members.at(*slot).name + "' is not back " +
                  duration_text(restart_time_max) +
                  " after a planned restart, so its services are no longer offered");
  }
}

void RestartHolds::end(gossip::Slot slot) {
  held_.erase(slot);
  ends_.remove(slot);
}

}  // namespace rollcall::member
