// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <memory>
#include <string>

#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/registry/registry.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"

/// Between the registry's words and those of the embedding API.
namespace rollcall::runtime {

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
/// As checked_join(), for the check of a service at `address`. It may also have the fields that
/// only services have, which the result lacks.
std::expected<registry::Check, Error> checked_service_check(GroupCheck check,
                                                            const std::string& address,
                                                            Duration ttl);
/// Whether these may name a group of clients and one of them.
std::expected<void, Error> check_client(const std::string& group, const std::string& id);
/// As check_client(), and the group `cluster` too.
std::expected<void, Error> check_removal(const std::string& group, const std::string& id);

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

/// What a committed request did. The registry gives the details of a refusal.
std::expected<GroupOutcome, Error> to_outcome(const registry::Result& result,
                                              const std::string& group, const std::string& id,
                                              const registry::Registry& registry);

/// The registry reports clients that have no lease to renew.
std::expected<void, Error> to_heartbeat_answer(registry::Heartbeat heartbeat,
                                               const registry::Registry& registry,
                                               const registry::MemberName& holder);

/// Why a request was not done. `trouble`: LogStatus's, or empty.
Error to_error(consensus::RequestFailure failure, const consensus::Reason& reason);
Error unknown_group(const std::string& group);
Error unknown_client(const std::string& group, const std::string& id);

}  // namespace rollcall::runtime
