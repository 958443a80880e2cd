// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/detector/standing_aside.hpp"

namespace rollcall::gossip {

void StandingAside::on_deadline() {
  if (context_.now < next_ping_) return;
  // More often, pings are no samples.
  next_ping_ = context_.now + std::max(context_.probe_interval(), PathHealth::sample_spacing);
  if (asked_ && misses_ >= misses_max) {
    silent_.insert(*asked_);
    std::erase(witnesses_, *asked_);
    asked_.reset();
  }
  if (!asked_ || misses_ == 0) choose();
  if (!asked_) return;
  ++misses_;
  pings_.sample(*asked_);
}

/// One that was not asked yet, until there are witnesses enough; then one of them.
void StandingAside::choose() {
  const auto is_new = [this](Slot slot) { return !silent_.contains(slot) && !is_witness(slot); };
  std::vector<Slot> picked;
  if (witnesses_.size() < witnesses_wanted) picked = context_.pick_live(1, is_new);
  if (picked.empty() && !witnesses_.empty()) {
    picked.push_back(witnesses_[context_.prng.below(witnesses_.size())]);
  }
  if (picked.empty()) {
    // Nobody answers, so it is this member's network after all.
    silent_.clear();
    picked = context_.pick_live(1, is_new);
  }
  misses_ = 0;
  asked_ = picked.empty() ? std::nullopt : std::optional(picked.front());
}

}  // namespace rollcall::gossip
