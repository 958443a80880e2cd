// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>

#include "embedded/runtime/network/keys_in_force.hpp"
#include "embedded/runtime/network/link_transport.hpp"
#include "embedded/runtime/network/udp_socket.hpp"

namespace rollcall::runtime {

/// Carries datagrams over QUIC (RFC 9221), on the member's own UDP socket.
///
/// Source: PROTOCOL.md, "QUIC".
class QuicTransport : public LinkTransport {
 public:
  static constexpr std::size_t handshakes_max = 64;

  struct Setup {
    UdpSocket& socket;
    std::shared_ptr<KeysInForce> keys;
    LinkHost& host;
    LinkCounts& counts;
  };

  /// False: it is a plain datagram.
  virtual bool receive(const Address& from, Bytes packet) = 0;
  /// Ends the links whose key was removed.
  virtual void on_keys_changed() = 0;
};

/// Loads the libraries. Returns why QUIC cannot be used; empty if it can.
std::string load_quic();

/// load_quic() must have succeeded.
std::shared_ptr<QuicTransport> make_quic(boost::asio::io_context& io,
                                         const QuicTransport::Setup& setup);

}  // namespace rollcall::runtime
