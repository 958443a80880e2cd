// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "core/transport/routes.hpp"

#include <algorithm>

#include "core/context.hpp"

namespace rollcall::core {
namespace {

bool asks_for(const Record& record, Transport transport) {
  return wire::find_tag(record.tags, transport_tag) == to_text(transport);
}

}  // namespace

bool Routes::prefers_links() const {
  const Transport own = context_.config.transport;
  return own == Transport::tcp || own == Transport::quic;
}

std::optional<Slot> Routes::member_at(const Address& address) const {
  if (const auto live = context_.table.find_live_at(address)) return live;
  for (const Slot slot : context_.table.failed()) {
    if (context_.table.at(slot).address == address) return slot;
  }
  return std::nullopt;
}

Transport Routes::configured_for(const Address& to) const {
  if (!is_mixed_ && !prefers_links()) return Transport::udp;
  const Transport own = context_.config.transport;
  const auto slot = member_at(to);
  if (slot && !context_.knows_links(*slot)) return Transport::udp;
  if (own == Transport::tcp) return own;
  if (!slot || context_.is_self(*slot)) return Transport::udp;
  const Record& record = context_.table.at(*slot);
  if (asks_for(record, Transport::tcp)) return Transport::tcp;
  // A failed member may come back without QUIC.
  const bool is_quic = own == Transport::quic && is_live(record.state) && asks_for(record, own);
  return is_quic ? own : Transport::udp;
}

Transport Routes::transport_to(const Address& to) const {
  return configured_for(to);
}

std::optional<LinkId> Routes::find_way(const Address& to) {
  if (pinned_ && pinned_->first == to) return pinned_->second;
  const Transport transport = transport_to(to);
  // A member that opens a link where UDP is expected has found that UDP does not work.
  return transport == Transport::udp ? links_.offered_by(to) : links_.use(to, transport);
}

std::optional<LinkId> Routes::choose(const Address& to) {
  const auto way = find_way(to);
  latest_ = way.value_or(LinkId::none);
  return way;
}

void Routes::on_member_changed(Slot slot) {
  if (!context_.table.is_used(slot)) return;
  const Record& record = context_.table.at(slot);
  if (!is_live(record.state)) return;
  is_mixed_ = is_mixed_ || asks_for(record, Transport::tcp);
  links_.on_new_life(record.address, record.life.id);
}

}  // namespace rollcall::core
