// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/transport/links.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "protocol/gossip/context.hpp"

namespace rollcall::gossip {

const Links::Link* Links::find(LinkId id) const {
  const auto link = std::ranges::find(links_, id, &Link::id);
  return link == links_.end() ? nullptr : &*link;
}

/// A new link takes three round trips to answer its first ping.
Duration Links::stall_time() const {
  return std::max(std::min(context_.pause_budget(), OpenLink::delay_max) / 8,
                  4 * context_.rtt.mean());
}

bool Links::works(const Link& link) const {
  return !link.is_outdated && (link.is_own() || link.is_heard()) &&
         link.awaited > context_.now - stall_time();
}

/// The one heard last: of two links that were opened at once, both ends come to use the same.
const Links::Link* Links::best(const Address& peer, Transport transport) const {
  const Link* found = nullptr;
  for (const Link& link : links_) {
    if (link.peer != peer || link.transport != transport || !works(link)) continue;
    if (found == nullptr || link.heard >= found->heard) found = &link;
  }
  return found;
}

LinkId Links::offered_by(const Address& peer) const {
  const Link* const link = best(peer, Transport::tcp);
  return link == nullptr || link->is_own() ? LinkId::none : link->id;
}

LinkId Links::newest_to(const Address& peer) const {
  for (const Link& link : links_ | std::views::reverse) {
    if (link.peer == peer) return link.id;
  }
  return LinkId::none;
}

bool Links::is_kept(const Address& peer) const {
  return std::ranges::find(kept_, peer) != kept_.end();
}

bool Links::needs_ping(const Address& peer) const {
  return std::ranges::none_of(links_, [&](const Link& link) {
    const bool is_fresh = link.is_heard() && context_.now < link.heard + keep_alive;
    return link.peer == peer && !link.is_outdated && (is_fresh || link.awaited != never);
  });
}

std::optional<LinkId> Links::use(const Address& peer, Transport transport) {
  if (const Link* const link = best(peer, transport)) {
    links_[static_cast<std::size_t>(link - links_.data())].used = context_.now;
    return link->id;
  }
  if (!make_room(peer)) {
    ++context_.counters.link_drops;
    return std::nullopt;
  }
  const LinkId id{++last_id_};
  links_.push_back({.id = id,
                    .peer = peer,
                    .transport = transport,
                    .opened = context_.now,
                    .used = context_.now});
  ++context_.counters.links_opened;
  context_.effects->add(OpenLink{.id = id, .to = peer, .transport = transport});
  return id;
}

/// A link that may be about to bring an answer stays. Otherwise a node that looks at hundreds of
/// members at once would hear from none of them.
bool Links::make_room(const Address& peer) {
  const auto is_to_peer = [&](const Link& link) { return link.is_own() && link.peer == peer; };
  if (std::cmp_greater_equal(std::ranges::count_if(links_, is_to_peer), per_peer_max)) {
    close(std::ranges::find_if(links_, is_to_peer)->id);
  }
  if (is_kept(peer)) return true;
  std::size_t count = 0;
  const Link* spare = nullptr;
  for (const Link& link : links_) {
    if (!link.is_own() || is_kept(link.peer)) continue;
    ++count;
    const Instant busy_since = link.is_heard() ? link.awaited : link.opened;
    if (busy_since != never && context_.now < busy_since + stall_time()) continue;
    if (spare == nullptr || link.used < spare->used) spare = &link;
  }
  if (count < on_demand_max) return true;
  if (spare != nullptr) close(spare->id);
  return spare != nullptr;
}

void Links::on_accepted(const LinkNews& news) {
  auto accepted = links_ | std::views::filter([](const Link& link) { return !link.is_own(); });
  if (std::cmp_greater_equal(std::ranges::distance(accepted), accepted_max)) {
    // Those that never carried a datagram go first, so that a flood only displaces itself.
    ++context_.counters.links_refused;
    close(std::ranges::min_element(accepted, {}, &Link::heard)->id);
  }
  links_.push_back({.id = news.id,
                    .peer = news.peer,
                    .source = news.source,
                    .transport = news.transport,
                    .opened = context_.now,
                    .used = context_.now,
                    .awaited = context_.now});
}

std::optional<Links::Link> Links::on_ended(LinkId id) {
  const auto at = std::ranges::find(links_, id, &Link::id);
  if (at == links_.end()) return std::nullopt;
  const Link link = *at;
  links_.erase(at);
  return link;
}

void Links::on_heard(LinkId id, const LifeId& sender) {
  const auto link = std::ranges::find(links_, id, &Link::id);
  if (link == links_.end()) return;
  link->heard = link->used = context_.now;
  link->awaited = never;
  link->life = sender;
  has_carried_ = true;
  link->is_outdated = false;
}

void Links::on_ping(LinkId id) {
  const auto link = std::ranges::find(links_, id, &Link::id);
  if (link != links_.end()) link->awaited = std::min(link->awaited, context_.now);
}

void Links::on_new_life(const Address& peer, const LifeId& life) {
  for (Link& link : links_) {
    if (link.peer == peer && link.is_heard() && link.life != life) link.is_outdated = true;
  }
}

bool Links::is_idle(const Link& link) const {
  if (link.awaited <= context_.now - silence_max) return true;
  if (!link.is_own()) return link.is_heard() && link.heard + 3 * keep_alive <= context_.now;
  const bool stands = is_kept(link.peer) && best(link.peer, link.transport) == &link;
  return !stands && link.used + idle_max <= context_.now;
}

void Links::close_idle() {
  for (std::size_t i = links_.size(); i-- > 0;) {
    if (is_idle(links_[i])) close(links_[i].id);
  }
}

void Links::close(LinkId id) {
  if (on_ended(id)) context_.effects->add(CloseLink{id});
}

}  // namespace rollcall::gossip
