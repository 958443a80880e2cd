// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "base/address.hpp"
#include "system/http/client.hpp"

namespace rollcall::client {

using Token = std::expected<std::string, http::ClientError>;
/// The token for a new connection to a server. An error fails the request, and nothing is sent.
using TokenSource = std::function<Token(const http::ServerAddress&)>;

/// `given` itself, or for "@FILE" the first word of that file. Messages never quote the token.
Token token_of(const std::string& given);

/// Where a connection may arrive. Empty for a host name, which could resolve to anything.
std::vector<Address> destinations_of(const http::ServerAddress& server);

/// `token` if only trusted users listen at the server's address, and otherwise "". Anybody can take
/// the port of a stopped agent, so ask again for each connection.
///
/// Errors: refused, if nothing listens there.
Token if_listener_is_trusted(const std::string& token, const http::ServerAddress& server,
                             const std::function<bool(uid_t)>& is_trusted);

/// The operator's token from 'rollcall init', if this process can read it, the server is at the
/// default address, and the agent's user listens there. Otherwise "".
Token default_token(const http::ServerAddress& server);

}  // namespace rollcall::client
