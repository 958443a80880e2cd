// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>

#include "embedded/runtime/network/bound_sockets.hpp"
#include "embedded/runtime/network/fault_layer.hpp"
#include "embedded/runtime/network/lan_socket.hpp"
#include "embedded/runtime/network/loop.hpp"
#include "embedded/runtime/network/tcp_links.hpp"
#include "embedded/runtime/network/udp_socket.hpp"
#include "embedded/runtime/node/message_tally.hpp"
#include "embedded/runtime/node/sealed_datagrams.hpp"
#include "embedded/runtime/quic/quic.hpp"
#include "protocol/gossip/node.hpp"

namespace rollcall::runtime {

/// The way of datagrams between a member and its transports: faults, counting, encryption.
///
/// Threads: none; the loop's thread.
class DatagramPort {
 public:
  struct Setup {
    /// Its UDP socket and allow list are taken.
    BoundSockets& sockets;
    std::optional<LanListeners> lan;
    /// Null: datagrams are not encrypted.
    std::shared_ptr<KeysInForce> keys;
    /// Null unless faults are allowed.
    FaultLayer* faults = nullptr;
    std::uint64_t seed = 0;
    StreamHost& streams;
    LinkHost& links;
  };

  DatagramPort(Loop::Impl& loop, const gossip::Node& node, Setup setup);

  /// The bytes must stay in place until flush().
  void send(const Address& to, Bytes datagram, gossip::LinkId link);
  /// Past the faults, and at once.
  void send_now(const Address& to, Bytes datagram, gossip::LinkId link);
  /// To the LAN. False: it could not be sent, although the last one could.
  [[nodiscard]] bool cast(Bytes datagram);
  void flush();

  /// Calls give(from, plaintext) for a datagram that is genuine and gets through the faults now.
  template <class Give>
  void open(const Address& from, Bytes datagram, Instant now, const Give& give) {
    const auto plain = sealed_ ? sealed_->open(from, datagram, now) : datagram;
    if (!plain) return;
    const auto counted = [&](const Address& peer, Bytes bytes) {
      messages_.add(MessageTally::Way::in, bytes);
      give(peer, bytes);
    };
    has_faults() ? faults_->pass(Way::in, from, *plain, counted) : counted(from, *plain);
  }

  void open_link(const gossip::OpenLink& link);
  void accept_link(const LinkStream& stream) { tcp_.accept(stream); }
  /// True: what UDP has brought is a QUIC packet, and has been handled.
  bool take_quic(const Address& from, Bytes packet) {
    return quic_ && quic_->receive(from, packet);
  }
  void close_link(gossip::LinkId id);
  [[nodiscard]] const LinkCounts& link_counts() const { return link_counts_; }

  void use_keys(SharedKeys keys);
  void close();

  [[nodiscard]] UdpSocket& socket() { return udp_; }
  /// Null where this member takes no part in the LAN.
  [[nodiscard]] LanSocket* lan() const { return lan_.get(); }
  [[nodiscard]] const std::shared_ptr<KeysInForce>& keys() const { return keys_; }
  [[nodiscard]] bool allows(const Address& from) const { return allowed_.allows(from); }
  [[nodiscard]] bool reaches(const Address& to) const { return io::can_reach(family_, to); }
  [[nodiscard]] std::uint64_t foreign() const { return sealed_ ? sealed_->refused() : 0; }
  [[nodiscard]] const MessageTally::Traffic& traffic() const { return messages_.traffic(); }

 private:
  [[nodiscard]] bool has_faults() const { return faults_ != nullptr && faults_->any(); }
  void enqueue(const Address& to, Bytes datagram, gossip::LinkId link);
  void transmit(const Address& to, Bytes sealed, gossip::LinkId link);

  io::Family family_;
  FaultLayer* faults_;
  std::shared_ptr<KeysInForce> keys_;
  std::optional<SealedDatagrams> sealed_;
  AllowList allowed_;
  UdpSocket udp_;
  LinkCounts link_counts_;
  TcpLinks tcp_;
  std::shared_ptr<QuicTransport> quic_;  // null with any other transport
  std::vector<LinkTransport*> transports_{&tcp_};
  std::shared_ptr<LanSocket> lan_;
  bool could_cast_ = true;
  MessageTally messages_;
};

}  // namespace rollcall::runtime
