// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/config/config.hpp"

namespace rollcall::agent {

/// "10.0.0.1:7420": what others will be told to send to, once an agent runs with this configuration
/// here. Port 0 where it takes a free one. Looks names up.
std::expected<std::string, std::string> own_address(const Config& config);

/// Why nobody could reach an agent that starts now: after a power cut, the network may be up later
/// than this machine. Empty: it can start.
std::string lack_of_network(const Config& config, const std::vector<std::string>& seeds);

/// Whether a member must listen on IPv6: this host, or one of the seeds, has no IPv4 address.
bool needs_ipv6(const std::vector<std::string>& seeds);

}  // namespace rollcall::agent
