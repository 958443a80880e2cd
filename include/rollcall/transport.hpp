// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

namespace rollcall {

/// What carries probes and gossip. Joins, queries and the replicated log always use TCP.
enum class Transport : std::uint8_t {
  automatic,  // UDP, and TCP to the members that UDP does not reach
  udp,
  tcp,
  quic  // needs a key
};

/// "auto", "udp", "tcp", "quic".
std::string_view to_text(Transport transport);

}  // namespace rollcall
