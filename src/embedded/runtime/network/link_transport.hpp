// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <utility>

#include "protocol/gossip/node.hpp"

namespace rollcall::runtime {

/// Receives what happens on links.
///
/// Order:   never called from inside a call that it made to a LinkTransport.
/// Threads: the loop's thread.
class LinkHost {
 public:
  virtual void on_link(const gossip::LinkNews& news) = 0;
  virtual void on_link_datagram(gossip::LinkId id, const Address& from, Bytes datagram) = 0;

 protected:
  ~LinkHost() = default;
};

/// What all transports of one member count together.
struct LinkCounts {
  std::uint64_t accepted = 0;
  std::uint64_t refused = 0;
  std::uint64_t drops = 0;
  /// Packets that belong to no link.
  std::uint64_t strays = 0;

  gossip::LinkId accept() {
    return gossip::LinkId{std::to_underlying(gossip::LinkId::first_accepted) + accepted++};
  }
};

/// Performs the core's OpenLink, SendDatagram and CloseLink, below encryption and injected faults.
/// It decides nothing: the core bounds the number of links, and closes silent ones.
///
/// Limits: no call waits. Above queued_bytes_max for one link, datagrams are dropped and counted.
class LinkTransport {
 public:
  static constexpr std::size_t queued_bytes_max = std::size_t{32} << 10U;

  virtual ~LinkTransport() = default;

  /// False: this transport cannot be used now.
  virtual bool open(gossip::LinkId id, const Address& to) = 0;
  /// Like close(), it ignores links that are not this transport's.
  virtual void send(gossip::LinkId id, Bytes datagram) = 0;
  virtual void close(gossip::LinkId id) = 0;
  virtual void close_all() = 0;
};

}  // namespace rollcall::runtime
