// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

#include "daemon/agent/auth/name_scope.hpp"
#include "rollcall/error.hpp"
#include "rollcall/member.hpp"

/// What a limited token may do with the services of its agent, on both APIs. A service belongs to
/// the tokens that cover its name. An id that no service has belongs to those that cover the id, so
/// that no team can occupy or drain an id before its owner uses it.
///
/// Each function returns the refusal, or nothing.
namespace rollcall::agent {

/// Null if the member has no service with that id.
const Service* find_service(const Member& member, std::string_view id);

/// For a report, drain or deregistration. An empty id means the whole member.
std::optional<http::Problem> objection_to_id(const NameScope& scope, const Member& self,
                                             std::string_view id);
/// For a new check. Consul's API finds a check by its id alone, so an id must not divert the
/// reports that are meant for another service.
std::optional<http::Problem> objection_to_check_id(const NameScope& scope, const Member& self,
                                                   std::string_view id);
std::optional<http::Problem> objection_to_registration(const NameScope& scope,
                                                       const MemberList& members,
                                                       const Service& service);

/// The error for an unknown id lists the member's other ids. A limited token gets it without them.
Error without_other_ids(Error error, const NameScope& scope);

}  // namespace rollcall::agent
