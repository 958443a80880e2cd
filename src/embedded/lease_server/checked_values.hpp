// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>

#include "protocol/registry/commands.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"

/// Checks what a client sends before anything is proposed, and puts it into the registry's types.
namespace rollcall::lease_server {

/// Errors: invalid_option with the field, or not_allowed where the group is not for clients. What
///         is given back keeps every rule of the registry.
std::expected<registry::Join, Error> checked_join(const std::string& group,
                                                  const GroupMemberSpec& member);
/// Errors: invalid_option.
std::expected<registry::Meta, Error> checked_meta(const Tags& meta);
/// Ties the check of a loopback address to the member that takes the join, and to its host. A
/// cluster that is on loopback itself has only one host, so there the check stays as it is.
///
/// Errors: invalid_option, if the target leaves no room for that.
std::expected<void, Error> tie_to_host(registry::Check& check, const std::string& member,
                                       const std::string& address);
/// Whether these may name a group of clients and one of them.
std::expected<void, Error> check_client(const std::string& group, const std::string& id);
/// As check_client(), and the group `cluster` too.
std::expected<void, Error> check_removal(const std::string& group, const std::string& id);

}  // namespace rollcall::lease_server
