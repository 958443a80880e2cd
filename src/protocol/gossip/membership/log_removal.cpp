// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/log_removal.hpp"

#include <algorithm>

namespace rollcall::gossip {

void LogRemoval::on_removed(const BeginLifeCommand& removal) {
  if (!applies(removal)) return;
  if (!context_.path.is_poor()) return membership_.renew_life(removal.boot_above);
  // A repeated command must not put the timeout off.
  if (pending_ && pending_->removal.ended == removal.ended) return;
  for (const Slot slot : context_.pick_live(members_asked, [](Slot) { return true; })) {
    pings_.ping(slot, PingPurpose::sample);
  }
  const Duration timeout = std::max(PathHealth::answer_time, context_.config.probe_timeout);
  pending_ = {.removal = removal, .deadline = context_.now + timeout};
}

void LogRemoval::on_deadline() {
  if (!pending_ || context_.now < pending_->deadline) return;
  const BeginLifeCommand removal = pending_->removal;
  pending_.reset();
  if (applies(removal)) membership_.renew_life(removal.boot_above);
}

bool LogRemoval::applies(const BeginLifeCommand& removal) const {
  return context_.is_taking_part() && context_.self_record().life.id == removal.ended;
}

}  // namespace rollcall::gossip
