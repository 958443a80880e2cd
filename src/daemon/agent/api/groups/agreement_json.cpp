// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/groups/agreement_json.hpp"

#include "client/api/conversions.hpp"
#include "daemon/agent/api/api.hpp"
#include "daemon/agent/auth/redaction.hpp"

namespace rollcall::agent {

api::Group to_api(const Group& group) {
  return api::shown_group(group, redacted_target);
}

api::ViewChange to_api(const ViewChange& change) {
  return {.view = api::borrow(change.view),
          .joined = api::shown_members(change.joined, redacted_target),
          .left = change.left,
          .updated = api::shown_members(change.updated, redacted_target)};
}

api::ViewChange first_view(const Group& group) {
  return {.view = api::borrow(group.view),
          .joined = api::shown_members(group.members, redacted_target),
          .freshness = api::shown_freshness(group)};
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
