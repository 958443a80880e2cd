// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <memory>
#include <string>

#include "protocol/registry/registry.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"

/// Between the registry's words and those of the embedding API.
namespace rollcall::runtime {

/// As lease_server::checked_join(), for the check of a service at `address`. It may also have the
/// fields that only services have, which the result lacks.
std::expected<registry::Check, Error> checked_service_check(GroupCheck check,
                                                            const std::string& address,
                                                            Duration ttl);

/// Whether rollcall keeps its own records in it, so that no list shows it.
bool is_hidden_group(const registry::Registry& registry, std::string_view group);

GroupMember to_public(const registry::Member& member, std::string_view group,
                      const registry::Registry& registry);
View to_public(registry::View view);
/// What a change tells of a view without its members.
View to_public_heading(const registry::ViewDelta& delta);
enum class MembersTold : std::uint8_t {
  no,
  /// Where the registry is as right after the change, and there are at most
  /// ViewChange::members_told_max of them; of `cluster` all.
  if_few
};
std::shared_ptr<const ViewChange> to_public(const registry::ViewDelta& delta,
                                            const registry::Registry& registry,
                                            MembersTold told = MembersTold::if_few);

}  // namespace rollcall::runtime
