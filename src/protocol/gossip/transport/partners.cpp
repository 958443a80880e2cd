// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/transport/partners.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::gossip {

void Partners::schedule() {
  if (next_tick_ != never) return;
  const bool has_work = !context_.routes.links().all().empty() || !context_.partners.empty();
  if (has_work || are_needed()) next_tick_ = context_.now;
}

/// Also for a node on UDP, if many of the others are reached over links.
bool Partners::are_needed() const {
  constexpr std::ptrdiff_t many = 3;
  if (!context_.is_taking_part() || context_.others() == 0) return false;
  return context_.routes.prefers_links() ||
         std::ranges::count_if(context_.routes.links().all(), &Links::Link::is_own) > many;
}

void Partners::choose() {
  std::vector<Slot>& all = context_.partners;
  const Ring& ring = context_.table.ring();
  const std::size_t place = context_.table.ring_index(context_.self);
  for (std::size_t step = 1; step <= Context::ring_judges && step < ring.size(); ++step) {
    all.push_back(ring[(place + step) % ring.size()]);
  }
  if (context_.others() > drawn_among_ + drawn_among_ / 4) {
    random_.clear();  // or all would keep the first few members
    drawn_among_ = context_.others();
  }
  drawn_among_ = std::min(drawn_among_, context_.others());
  if (context_.now >= next_rotation_) {
    next_rotation_ = context_.now + context_.prng.between(rotation / 2, rotation * 3 / 2);
    if (!random_.empty()) random_.erase(random_.begin());
  }
  const auto is_free = [&](Slot slot) {
    return context_.table.is_used(slot) && context_.table.at(slot).state == State::alive &&
           std::ranges::find(all, slot) == all.end();
  };
  std::erase_if(random_, [&](Slot slot) { return !is_free(slot); });
  all.insert(all.end(), random_.begin(), random_.end());
  for (const Slot slot : context_.pick_any(random_count - random_.size(), is_free)) {
    random_.push_back(slot);
    all.push_back(slot);
  }
}

void Partners::on_deadline() {
  if (context_.now < next_tick_) return;
  context_.partners.clear();
  if (are_needed()) choose();
  Links& links = context_.routes.links();
  std::vector<Address> linked;
  std::vector<Slot> quiet;
  for (const Slot slot : context_.partners) {
    const Address& address = context_.table.at(slot).address;
    if (context_.routes.transport_to(address) == Transport::udp) continue;
    linked.push_back(address);
    if (links.needs_ping(address)) quiet.push_back(slot);
  }
  links.keep(std::move(linked));
  links.close_idle();
  for (const Slot slot : quiet) pings_.ping(slot, PingPurpose::sample);
  next_tick_ = links.all().empty() && context_.partners.empty() ? never : context_.now + tick;
}

}  // namespace rollcall::gossip
