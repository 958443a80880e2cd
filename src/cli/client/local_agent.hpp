// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>

#include "system/http/client.hpp"

/// The agent that /etc/rollcall describes, as commands on its machine see it.
namespace rollcall::cli {

/// The token for the next connection: `given`, or for "@FILE" that file's. If none is given: the
/// operator's token, provided that it is readable, that the server is at the agent's address, and
/// that root, the caller or the agent's user listens there. Anybody can take the port of a stopped
/// agent, so ask again for each connection.
///
/// Errors: refused, if nothing listens at the agent's address.
std::expected<std::string, http::ClientError> token_for(const http::ServerAddress& server,
                                                        const std::string& given);

/// Why "@FILE" gives no token; empty if it does, or if `given` is a token itself.
std::string token_file_problem(const std::string& given);

/// What to do when an agent asks for a token.
std::string advice_on_token();

/// Whether a command without --http has somebody to ask: ROLLCALL_HTTP is set, or a server
/// listens at the default address.
bool has_default_agent();

/// What to do when no agent answers there.
std::string advice_on_absence(const http::ServerAddress& server);

}  // namespace rollcall::cli
