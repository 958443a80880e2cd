// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>
#include <span>

#include "base/address.hpp"
#include "base/address_range.hpp"
#include "rollcall/error.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::runtime {

/// One UDP socket and one listening TCP socket on the same address and port, both non-blocking.
struct BoundSockets {
  io::UniqueFd udp;
  io::UniqueFd tcp;
  /// The address bound, with the real port.
  Address address;
  io::Family family = io::Family::v4;
  /// Where datagrams and streams leave from, if not from wherever the system thinks best.
  io::SourceAddress source;
  /// Whose datagrams and streams are heard on them.
  AllowList allowed = {};

  [[nodiscard]] io::LocalEnd local_end() const { return {.bound = address, .source = source}; }
};

/// Binds both. Port 0 takes a port that is free for UDP and TCP alike.
///
/// Errors: address_in_use, cannot_bind; nothing stays open.
std::expected<BoundSockets, Error> bind_sockets(const Address& wanted);

/// The address that a datagram to the outside would be sent from: that of the interface with the
/// default route. Nothing where there is no such route. Nothing is sent.
std::optional<Address> default_route_address(io::Family family);

/// The address from which the first of these peers is reached that is on another host. Port 0.
std::optional<Address> address_towards(io::Family family, std::span<const Address> peers);

/// The address to advertise on a host without a default route: the source address for the first
/// reachable peer; otherwise that of the first interface that is up; otherwise loopback. Port 0.
Address routeless_address(io::Family family, std::span<const Address> peers);

/// The address to send from when others are told that one: a host of several addresses would else
/// answer from another than it was asked at, and the answer would not be known for one. Nothing if
/// the system can only choose right, or if the address is not this host's.
std::optional<Address> source_for(const Address& bound, const Address& advertise);

}  // namespace rollcall::runtime
