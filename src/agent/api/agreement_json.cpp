// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/api/agreement_json.hpp"

#include "agent/api/api.hpp"
#include "agent/auth/redaction.hpp"

namespace rollcall::agent {
namespace {

api::LazyList<api::GroupMember> shown_members(const std::vector<GroupMember>& members) {
  api::LazyList<api::GroupMember> list;
  list.count = members.size();
  list.make = [&members](std::size_t index, api::GroupMember& item) {
    const auto& [spec, since, responsible] = members[index];
    item.id = spec.id;
    item.address = spec.address;
    item.meta = api::borrow(spec.meta);
    item.since = since;
    item.ttl = spec.ttl;
    item.responsible = responsible;
    item.check.reset();
    if (spec.check.type == CheckType::none) return;
    item.check = {.type = spec.check.type,
                  .target = redacted_target(spec.check.target),
                  .interval = spec.check.interval,
                  .timeout = spec.check.timeout,
                  .misses = spec.check.misses};
  };
  return list;
}

}  // namespace

api::Group to_api(const Group& group) {
  return {.group = group.view.group,
          .view = group.view.number,
          .leader = group.view.leader,
          .term = group.view.term,
          .index = group.view.index,
          .cause = group.view.cause,
          .count = group.members.size(),
          .members = shown_members(group.members)};
}

api::ViewChange to_api(const ViewChange& change) {
  return {.view = api::borrow(change.view),
          .joined = shown_members(change.joined),
          .left = change.left,
          .updated = shown_members(change.updated)};
}

api::ViewChange first_view(const Group& group) {
  return {.view = api::borrow(group.view), .joined = shown_members(group.members)};
}

api::Freshness freshness_of(Consistency consistency, std::optional<Duration> stale_for) {
  if (consistency == Consistency::linearizable) {
    return {consistency, api::Staleness{.is_linearizable = true}};
  }
  return {consistency, stale_for ? std::optional(api::Staleness{.age = *stale_for}) : std::nullopt};
}

http::Response group_failure(const Error& error, const std::string& group) {
  if (error.code != ErrorCode::unknown_member) return failure_response(error);
  return http::error_response({.status = 404,
                               .code = "unknown-group",
                               .message = "there is no group '" + group +
                                          "'; a group is created when its first member joins",
                               .field = "group"});
}

}  // namespace rollcall::agent
