// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "http/message.hpp"
#include "http/router.hpp"
#include "rollcall/groups.hpp"

/// What a request about groups asks for, understood and checked: nothing malformed goes further.
namespace rollcall::agent {

/// The body {"address","ttl","meta","check"} of a member that joins, all of it optional.
std::expected<GroupMemberSpec, http::Problem> member_in(const http::Request& request,
                                                        const std::string& id);

/// Whether a command may be what is checked: only its own configuration tells an agent to run one.
enum class CommandChecks : std::uint8_t { refused, allowed };
/// The field "check" of an object, if it has one: {"type","target",…}, or "tcp", "tcp://HOST:PORT",
/// "http", "http://…".
std::expected<void, http::Problem> read_check(const nlohmann::ordered_json& object,
                                              GroupCheck& into,
                                              CommandChecks commands = CommandChecks::refused);

/// Nothing, or an empty object, where a path takes no body.
std::expected<void, http::Problem> no_body(const http::Request& request);
/// The handler of such a path, which is not called with one.
http::RouteHandler without_body(http::RouteHandler handler);

/// Names of a group and a member, from the path.
std::expected<void, http::Problem> check_name(const std::string& name, const std::string& field);

/// ?timeout=, or the default.
std::expected<Groups::Timeout, http::Problem> timeout_of(const http::Request& request);
/// ?consistency=local|linearizable, or local.
std::expected<Consistency, http::Problem> consistency_of(const http::Request& request);

}  // namespace rollcall::agent
