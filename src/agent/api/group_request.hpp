// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>

#include "http/message.hpp"
#include "http/router.hpp"
#include "rollcall/groups.hpp"

/// What a request about groups asks for, understood and checked: nothing malformed goes further.
namespace rollcall::agent {

/// The body {"address","ttl","meta","check"} of a member that joins, all of it optional.
std::expected<GroupMemberSpec, http::Problem> member_in(const http::Request& request,
                                                        const std::string& id);

/// Refuses a check that runs a command: only its own configuration tells an agent to run one.
std::expected<void, http::Problem> no_command(const GroupCheck& check);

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
