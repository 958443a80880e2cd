// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/service_access.hpp"

#include <algorithm>

#include "base/letters.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

bool owns_service(const NameScope& scope, std::string_view name) {
  return scope.may_change(NameKind::service, name);
}

/// A report names a service by its id, or one of its checks as SERVICE:CHECK.
const Service* addressed_service(const Member& self, std::string_view id) {
  const Service* found = find_service(self, id);
  for (auto at = id.find(':'); found == nullptr && at != std::string_view::npos;
       at = id.find(':', at + 1)) {
    found = find_service(self, id.substr(0, at));
  }
  return found;
}

bool takes_reports_as(const std::vector<NamedCheck>& checks, std::string_view id) {
  return std::ranges::any_of(checks, [id](const NamedCheck& one) {
    return one.id == id && one.check.type == CheckType::none;
  });
}

/// Lookups ignore letter case, so "PAYments" would get the traffic of "payments".
bool has_foreign_spelling(const NameScope& scope, const MemberList& members,
                          std::string_view name) {
  const auto is_foreign = [&](const Service& one) {
    return equals_ignoring_case(one.name, name) && !owns_service(scope, one.name);
  };
  return std::ranges::any_of(members, [&](const Member& member) {
    return std::ranges::any_of(member.services, is_foreign);
  });
}

}  // namespace

const Service* find_service(const Member& member, std::string_view id) {
  const auto found = std::ranges::lower_bound(member.services, id, {}, &Service::id);
  return found != member.services.end() && found->id == id ? &*found : nullptr;
}

std::optional<http::Problem> objection_to_id(const NameScope& scope, const Member& self,
                                             std::string_view id) {
  if (!scope.is_limited()) return std::nullopt;
  if (id.empty()) return scope.refusal("change the whole member");
  const Service* const present = addressed_service(self, id);
  if (owns_service(scope, present == nullptr ? id : present->name)) return std::nullopt;
  return scope.refusal("use the service id '" + shown(id) + "'" +
                       (owns_service(scope, id) ? ", which belongs to another service" : ""));
}

std::optional<http::Problem> objection_to_check_id(const NameScope& scope, const Member& self,
                                                   std::string_view id) {
  constexpr std::string_view of_service = "service:";
  if (id.starts_with(of_service)) return objection_to_id(scope, self, id.substr(of_service.size()));
  if (owns_service(scope, id)) return std::nullopt;
  const auto is_foreign_owner = [&](const Service& one) {
    return !owns_service(scope, one.name) && (one.id == id || takes_reports_as(one.checks, id));
  };
  if (!takes_reports_as(self.checks, id) && std::ranges::none_of(self.services, is_foreign_owner)) {
    return std::nullopt;
  }
  return scope.refusal("use the check id '" + shown(id) + "', which is taken");
}

std::optional<http::Problem> objection_to_registration(const NameScope& scope,
                                                       const MemberList& members,
                                                       const Service& service) {
  if (!scope.is_limited()) return std::nullopt;
  const Member& self = members.self();
  const std::string& id = service.id.empty() ? service.name : service.id;
  if (auto problem = scope.objection(http::Access::changes, NameKind::service, service.name)) {
    return problem;
  }
  if (auto problem = objection_to_id(scope, self, id)) return problem;
  for (const NamedCheck& check : service.checks) {
    if (auto problem = objection_to_check_id(scope, self, check.id)) return problem;
  }
  const Service* const present = find_service(self, id);
  const bool is_new = present == nullptr || present->name != service.name;
  if (!is_new || !has_foreign_spelling(scope, members, service.name)) return std::nullopt;
  return scope.refusal("register '" + shown(service.name) +
                       "', which differs from another service only in letter case");
}

Error without_other_ids(Error error, const NameScope& scope) {
  if (scope.is_limited() && error.message.starts_with("this member offers no service")) {
    error.message.resize(std::min(error.message.find("; "), error.message.size()));
  }
  return error;
}

}  // namespace rollcall::agent
