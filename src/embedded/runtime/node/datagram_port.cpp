// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/datagram_port.hpp"

#include <utility>

#include "protocol/wire/datagram.hpp"

namespace rollcall::runtime {

DatagramPort::DatagramPort(Loop::Impl& loop, const gossip::Node& node, Setup setup)
    : family_(setup.sockets.family),
      faults_(setup.faults),
      keys_(std::move(setup.keys)),
      allowed_(std::move(setup.sockets.allowed)),
      udp_(loop.io(),
           {.fd = std::move(setup.sockets.udp),
            .family = family_,
            .source = setup.sockets.source.get(),
            .allowed = allowed_,
            .prng = Prng(setup.seed)},
           loop.batch()),
      tcp_(loop.io(), {setup.sockets.local_end(), node, setup.streams, setup.links, link_counts_}),
      messages_(wire::cluster_hash(node.config().cluster)) {
  if (keys_) sealed_.emplace(keys_, node);
  if (node.config().transport == Transport::quic) {
    quic_ = make_quic(loop.io(), {udp_, keys_, setup.links, link_counts_});
    transports_.push_back(quic_.get());
  }
  if (!setup.lan) return;
  lan_ = std::make_shared<LanSocket>(loop.io(), std::move(*setup.lan), udp_.native_handle(),
                                     setup.sockets.address);
}

void DatagramPort::send(const Address& to, Bytes datagram, gossip::LinkId link) {
  if (!has_faults()) return enqueue(to, datagram, link);
  // What was held back does not stay in place.
  faults_->pass(Way::out, to, datagram,
                [this, link](const Address& peer, Bytes bytes) { send_now(peer, bytes, link); });
}

void DatagramPort::send_now(const Address& to, Bytes datagram, gossip::LinkId link) {
  enqueue(to, datagram, link);
  udp_.flush();
}

void DatagramPort::enqueue(const Address& to, Bytes datagram, gossip::LinkId link) {
  messages_.add(MessageTally::Way::out, datagram);
  transmit(to, sealed_ ? sealed_->seal(to, datagram) : datagram, link);
  if (const auto ping = sealed_ ? sealed_->ping_for_next_life(to, datagram) : std::nullopt) {
    transmit(to, *ping, link);
  }
}

void DatagramPort::transmit(const Address& to, Bytes sealed, gossip::LinkId link) {
  if (link == gossip::LinkId::none) return udp_.send(to, sealed);
  udp_.flush();  // or sealing for links could overwrite what waits in its batch
  for (LinkTransport* const transport : transports_) transport->send(link, sealed);
}

void DatagramPort::open_link(const gossip::OpenLink& link) {
  // If the last key has been removed, TCP stands in for QUIC.
  if (link.transport == Transport::quic && quic_->open(link.id, link.to)) return;
  tcp_.open(link.id, link.to);
}

void DatagramPort::close_link(gossip::LinkId id) {
  for (LinkTransport* const transport : transports_) transport->close(id);
}

bool DatagramPort::cast(Bytes datagram) {
  if (!lan_ || (has_faults() && faults_->loses_cast())) return true;
  messages_.add(MessageTally::Way::out, datagram);
  const bool is_sent = lan_->cast(sealed_ ? sealed_->seal_for_all(datagram) : datagram);
  return !std::exchange(could_cast_, is_sent) || is_sent;
}

void DatagramPort::flush() {
  udp_.flush();
  if (sealed_) sealed_->on_settled();
}

void DatagramPort::use_keys(SharedKeys keys) {
  keys_->set(std::move(keys));
  sealed_->on_keys_changed();
  if (quic_) quic_->on_keys_changed();
}

void DatagramPort::close() {
  for (LinkTransport* const transport : transports_) transport->close_all();
  if (lan_) lan_->close();
  udp_.close();
}

}  // namespace rollcall::runtime
