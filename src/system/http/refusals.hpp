// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include <boost/system/error_code.hpp>

#include "system/http/message.hpp"
#include "system/http/server.hpp"

namespace rollcall::http {

/// 400, for what has not the form of a request.
Problem malformed(std::string message);

/// How an error of the parser is answered.
Problem unreadable(const boost::system::error_code& error, const Limits& limits);

/// 400, for what comes in the open to a port that speaks TLS.
Problem not_tls();

/// 408, for a request that took too long to arrive.
Problem too_slow(const Limits& limits);
Problem too_many_connections(const Limits& limits);
Problem too_many_waiting(Work work);
Problem too_much_unsent(const Limits& limits);
/// 504, in place of such an answer to a request that may have changed something.
Problem answer_withheld(const Limits& limits);

}  // namespace rollcall::http
