// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "lab/sim/world/streams.hpp"

/// Streams that carry datagrams. An empty frame stands for the hello.
namespace rollcall::sim {

void Streams::open_link(ProcessId by, const gossip::OpenLink& link) {
  const OpenedKey key{by, Use::link, std::to_underlying(link.id)};
  open(key, link.to, {}, gossip::OpenLink::delay_max);
  Connection& connection = connections_.at(opened_.at(key));
  connection.from = fabric_.address(by.host);
  connection.transport = link.transport;
}

std::pair<Streams::ConnectionId, Streams::Side> Streams::end_of(ProcessId by,
                                                                gossip::LinkId link) const {
  if (link >= gossip::LinkId::first_accepted) {
    return {std::to_underlying(link) - std::to_underlying(gossip::LinkId::first_accepted),
            Side::acceptor};
  }
  const auto found = opened_.find({by, Use::link, std::to_underlying(link)});
  return {found == opened_.end() ? 0 : found->second, Side::opener};
}

gossip::LinkId Streams::link_at(ConnectionId id, Side side) const {
  return gossip::LinkId{side == Side::opener
                            ? connections_.at(id).opener_id
                            : std::to_underlying(gossip::LinkId::first_accepted) + id};
}

void Streams::send_on_link(ProcessId by, gossip::LinkId link, Bytes datagram) {
  const auto [id, side] = end_of(by, link);
  Connection* const connection = find_open(id, side);
  if (connection == nullptr) return;
  ByteVector bytes(datagram.begin(), datagram.end());
  if (connection->is_awaited) return connection->queued.push_back(std::move(bytes));
  send(id, side, {ItemKind::frame, std::move(bytes)});
}

void Streams::close_link(ProcessId by, gossip::LinkId link) {
  const auto [id, side] = end_of(by, link);
  if (find_open(id, side) != nullptr) close_end(id, side);
}

void Streams::take_datagram(ConnectionId id, Side at, Bytes datagram, const Turn& turn) {
  Connection& connection = connections_.at(id);
  const gossip::LinkId link = link_at(id, at);
  const Address peer = at == Side::opener ? connection.to : connection.from;
  if (datagram.empty()) {
    const gossip::LinkNews news{link, gossip::LinkNews::What::accepted, peer, peer,
                                connection.transport};
    turn.give([&](auto& to, auto now, auto& effects) { to.on_link(news, now, effects); });
  } else if (admit_(connection.end(other(at)).process.host, connection.end(at).process.host,
                    datagram)) {
    turn.give([&](auto& to, auto now, auto& effects) {
      to.on_datagram(peer, datagram, now, effects, link);
    });
  }
}

}  // namespace rollcall::sim
