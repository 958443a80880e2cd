// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "base/address.hpp"
#include "daemon/agent/config/config.hpp"

namespace rollcall::agent {

/// "10.0.0.1:7420": what others will be told to send to, once an agent runs with this configuration
/// here. Port 0 where it takes a free one. Looks names up.
std::expected<std::string, std::string> own_address(const Config& config);

/// Why nobody could reach an agent that starts now: after a power cut, the network may be up later
/// than this machine. Empty: it can start.
std::string lack_of_network(const Config& config, const std::vector<std::string>& seeds);

/// Whether a member must listen on IPv6: this host, or one of the seeds, has no IPv4 address.
bool needs_ipv6(const std::vector<std::string>& seeds);

/// What a member on this host would advertise if it listened on 0.0.0.0, and on [::]. Each is a
/// loopback address if the host has no better one.
struct HostAddresses {
  Address on_ipv4;
  Address on_both;
};

HostAddresses host_addresses();

/// Sets bind to [::] if it is not given, the member may leave loopback, and the host has only IPv6.
/// May look names up.
///
/// The default stays if a seed or the advertised address has only IPv4. The host's IPv4 address is
/// then probably late, and the other members could not reach the IPv6 address.
void choose_default_bind(Config& config, const HostAddresses& host = host_addresses());

}  // namespace rollcall::agent
