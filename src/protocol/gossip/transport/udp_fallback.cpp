// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/transport/udp_fallback.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace rollcall::gossip {

void UdpFallback::on_asked(Slot slot) {
  if (context_.config.profile == Profile::swim) return;
  const Address& address = context_.table.at(slot).address;
  const bool went_by_udp = context_.routes.transport_to(address) != Transport::tcp &&
                           context_.routes.links().offered_by(address) == LinkId::none;
  if (!went_by_udp) return;
  if (std::ranges::find(cases_, address, &Case::address) != cases_.end()) return;
  if (cases_.size() < cases_max) cases_.push_back({.address = address, .since = context_.now});
}

void UdpFallback::on_stream_answer(const Address& from) {
  const auto one = std::ranges::find(cases_, from, &Case::address);
  if (one == cases_.end()) return;
  (one->next_try == never ? one->next_try : tcp_answered_) = context_.now;
}

void UdpFallback::on_stream_failed(const Address& to) {
  std::erase_if(cases_,
                [&](const Case& one) { return one.address == to && one.next_try == never; });
}

void UdpFallback::on_ack(const Address& from, LinkId link) {
  const Links::Link* const carrier = context_.routes.links().find(link);
  const bool is_tcp = carrier != nullptr && carrier->transport == Transport::tcp;
  (is_tcp ? tcp_answered_ : udp_answered_) = context_.now;
  if (context_.routes.is_fallback(link)) on_ack_over_fallback(from);
  if (is_tcp || cases_.empty()) return;
  const auto ended = std::erase_if(cases_, [&](const Case& one) { return one.address == from; });
  if (!std::exchange(is_for_all_, false) && ended == 0) return;
  set_routes();
  if (std::ranges::none_of(cases_, &Case::is_confirmed) && std::exchange(has_warned_, false)) {
    context_.warn("UDP works again, and carries probes and gossip");
  }
}

/// If all others notice first, their links answer every probe, and no TCP ping opens a case.
void UdpFallback::on_ack_over_fallback(const Address& from) {
  if (!cases_.empty() || context_.now < udp_answered_ + udp_silence_max) return;
  const auto slot = context_.table.find_live_at(from);
  if (!slot || context_.is_self(*slot) || context_.config.profile == Profile::swim) return;
  cases_.push_back({.address = from, .since = context_.now, .next_try = context_.now});
}

void UdpFallback::ping_by_udp(Slot slot) {
  context_.routes.pin(context_.table.at(slot).address, LinkId::none);
  pings_.ping(slot, PingPurpose::sample);
  context_.routes.unpin();
}

void UdpFallback::warn(Slot slot) {
  if (std::exchange(has_warned_, true)) return;
  const Record& record = context_.table.at(slot);
  const std::string who =
      is_for_all_ ? "no member answers over UDP"
                  : record.name + " at " + to_text(record.address) + " does not answer over UDP";
  if (context_.config.transport == Transport::udp) {
    return context_.warn(who +
                         ", but TCP works. Failures go unnoticed and services do not spread: open "
                         "UDP, or set transport to auto");
  }
  context_.warn(who +
                ", so TCP carries probes and gossip until UDP works again; 'rollcall doctor' shows "
                "where it is blocked. If that is intended, set transport to tcp");
}

bool UdpFallback::advance(Case& one) {
  auto slot = context_.table.find_live_at(one.address);
  const auto others = context_.pick_any(1, [&](Slot other) { return other != slot; });
  const bool stands_for_all = is_for_all_ && cases_.size() == 1;
  one.next_try = context_.now + retry_max;
  if (!slot && stands_for_all && !others.empty()) slot = others.front();
  if (!slot || !context_.is_taking_part()) return stands_for_all;
  one.address = context_.table.at(*slot).address;
  const bool is_used = context_.routes.links().newest_to(one.address) != LinkId::none;
  if (one.tries >= tries_max && !is_used && !stands_for_all) return false;

  const bool is_all_silent = udp_answered_ <= one.since;
  ping_by_udp(*slot);
  if (is_all_silent && !others.empty()) ping_by_udp(others.front());
  ++one.tries;
  if (one.is_confirmed() && is_all_silent) is_for_all_ = true;
  // A member that is silent over TCP too has another fault.
  if (one.tries > tries_for_warning && tcp_answered_ > one.since) warn(*slot);
  const unsigned doublings = std::clamp(one.tries, tries_for_links, tries_max) - tries_for_links;
  const Duration wait = context_.patience(*slot) / 2 * (std::int64_t{1} << doublings);
  one.next_try = context_.now + std::min(wait, retry_max);
  return true;
}

void UdpFallback::set_routes() {
  if (context_.config.transport == Transport::udp) return;
  std::vector<Address> detours;
  for (const Case& one : cases_) {
    if (one.is_confirmed()) detours.push_back(one.address);
  }
  context_.routes.set_detours(std::move(detours), is_for_all_);
}

void UdpFallback::on_deadline() {
  if (context_.now < next_deadline()) return;
  if (is_for_all_) std::erase_if(cases_, [](const Case& one) { return one.next_try == never; });
  for (auto one = cases_.begin(); one != cases_.end();) {
    one = one->next_try > context_.now || advance(*one) ? std::next(one) : cases_.erase(one);
  }
  set_routes();
}

Instant UdpFallback::next_deadline() const {
  return cases_.empty() ? never : std::ranges::min(cases_, {}, &Case::next_try).next_try;
}

}  // namespace rollcall::gossip
