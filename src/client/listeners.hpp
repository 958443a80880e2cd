// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include <sys/types.h>

#include "base/address.hpp"

namespace rollcall::client {

/// The users whose sockets on this machine could accept a TCP connection to the address. Wildcard
/// sockets count for loopback addresses only. Nothing if /proc does not tell.
std::optional<std::vector<uid_t>> users_listening_at(const Address& address);

}  // namespace rollcall::client
