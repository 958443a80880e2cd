// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/transport/routes.hpp"

#include <algorithm>

#include "protocol/gossip/context.hpp"

namespace rollcall::gossip {
namespace {

bool asks_for(const Record& record, Transport transport) {
  return wire::find_tag(record.tags, transport_tag) == to_text(transport);
}

}  // namespace

bool PeerRoutes::prefers_links() const {
  const Transport own = context_.config.transport;
  return own == Transport::tcp || own == Transport::quic || avoids_udp_;
}

std::optional<Slot> PeerRoutes::member_at(const Address& address) const {
  if (const auto live = context_.table.find_live_at(address)) return live;
  for (const Slot slot : context_.table.failed()) {
    if (context_.table.at(slot).address == address) return slot;
  }
  return std::nullopt;
}

Transport PeerRoutes::configured_for(const Address& to) const {
  if (!is_mixed_ && !prefers_links()) return Transport::udp;
  const Transport own = context_.config.transport;
  if (own == Transport::tcp) return own;
  const auto slot = member_at(to);
  if (!slot || context_.is_self(*slot)) return Transport::udp;
  const Record& record = context_.table.at(*slot);
  if (asks_for(record, Transport::tcp)) return Transport::tcp;
  // A failed member may come back without QUIC.
  const bool is_quic = own == Transport::quic && is_live(record.state) && asks_for(record, own);
  return is_quic ? own : Transport::udp;
}

Transport PeerRoutes::transport_to(const Address& to) const {
  if (std::ranges::find(detours_, to) != detours_.end()) return Transport::tcp;
  return avoids_udp_ ? Transport::tcp : configured_for(to);
}

void PeerRoutes::set_detours(std::vector<Address> members, bool is_for_all) {
  detours_ = std::move(members);
  avoids_udp_ = is_for_all;
  // The other end would go on using them.
  for (std::size_t i = links_.all().size(); i-- > 0;) {
    const Links::Link& link = links_.all()[i];
    if (link.is_own() && transport_to(link.peer) != link.transport) links_.close(link.id);
  }
}

std::size_t PeerRoutes::detours() const {
  return avoids_udp_ ? context_.others() : detours_.size();
}

std::optional<LinkId> PeerRoutes::find_way(const Address& to) {
  if (pinned_ && pinned_->first == to) return pinned_->second;
  // Before it fails its only peer a node must hear itself, and a firewall may cover loopback too.
  const bool is_echo = links_.has_carried() && to == context_.config.advertise;
  const Transport transport = is_echo ? Transport::tcp : transport_to(to);
  // A member that opens a link where UDP is expected has found that UDP does not work.
  const LinkId offered = links_.offered_by(to);
  if (transport == Transport::udp || (transport == Transport::quic && offered != LinkId::none)) {
    return offered;
  }
  return links_.use(to, transport);
}

std::optional<LinkId> PeerRoutes::choose(const Address& to) {
  const auto way = find_way(to);
  latest_ = way.value_or(LinkId::none);
  return way;
}

bool PeerRoutes::is_fallback(LinkId id) const {
  const Links::Link* const link = links_.find(id);
  return link != nullptr && link->transport == Transport::tcp &&
         configured_for(link->peer) != Transport::tcp;
}

/// Under heavy loss TCP does worse than UDP, so the fallback must never take UDP's chance away.
bool PeerRoutes::is_in_doubt(LinkId id) const {
  const Links::Link* const link = links_.find(id);
  return link != nullptr && (!link->is_heard() || link->awaited != never) && is_fallback(id);
}

void PeerRoutes::on_member_changed(Slot slot) {
  if (!context_.table.is_used(slot)) return;
  const Record& record = context_.table.at(slot);
  if (!is_live(record.state)) return;
  is_mixed_ = is_mixed_ || asks_for(record, Transport::tcp);
  links_.on_new_life(record.address, record.life.id);
}

}  // namespace rollcall::gossip
