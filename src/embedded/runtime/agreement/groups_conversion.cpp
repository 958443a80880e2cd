// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/groups_conversion.hpp"

#include <utility>

#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "embedded/lease_server/checked_values.hpp"
#include "protocol/member/services/client_target.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/local_check.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

namespace rollcall::runtime {
namespace {

constexpr Duration service_interval_max = std::chrono::hours(720);

CheckType to_type(const registry::Check& check) {
  switch (check.kind) {
    case registry::CheckKind::none:
      return CheckType::none;
    case registry::CheckKind::tcp:
      return CheckType::tcp;
    case registry::CheckKind::http:
      return member::type_of_target(check.target) == CheckType::grpc ? CheckType::grpc
                                                                     : CheckType::http;
  }
  return CheckType::none;
}

GroupMemberSpec public_spec(const registry::MemberSpec& spec) {
  GroupMemberSpec member;
  member.id = spec.id;
  member.address = spec.address;
  member.ttl = spec.ttl;
  member.ends_with_member = !spec.ends_with.empty();
  for (const registry::MetaEntry& entry : spec.meta) {
    member.meta.emplace_hint(member.meta.end(), entry.key, entry.value);
  }
  const auto local = registry::parse_local_check(spec.check);
  const registry::Check& check = local ? local->check : spec.check;
  member.check.type = to_type(check);
  if (check.kind == registry::CheckKind::none) return member;
  member.check.target = check.target;
  member.check.interval = check.interval;
  member.check.timeout = check.timeout;
  member.check.misses = check.misses;
  return member;
}

std::optional<Error> problem_with_answers(const GroupCheck& check) {
  constexpr std::uint16_t successes_max = 100;
  constexpr std::uint16_t status_min = 200;
  constexpr std::uint16_t status_max = 599;
  if (check.successes < 1 || check.successes > successes_max) {
    return invalid_option("check.successes",
                          "found " + std::to_string(check.successes) + "; allowed: 1 to 100");
  }
  if (check.status == 0) return std::nullopt;
  if (check.type != CheckType::http) {
    return invalid_option("check.status", "only a check by HTTP has a status");
  }
  if (check.status >= status_min && check.status <= status_max) return std::nullopt;
  return invalid_option("check.status",
                        "found " + std::to_string(check.status) + "; allowed: 200 to 599");
}

}  // namespace

std::expected<registry::Check, Error> checked_service_check(GroupCheck check,
                                                            const std::string& address,
                                                            Duration ttl) {
  if (auto problem = problem_with_answers(check)) return std::unexpected(std::move(*problem));
  check.successes = 1;
  check.status = 0;
  check.method.clear();
  check.headers.clear();
  check.body.clear();
  if (check.type != CheckType::none) {
    if (check.interval < registry::check_interval_min || check.interval > service_interval_max) {
      return std::unexpected(invalid_option(
          "check.interval",
          duration_text(check.interval) + " is not allowed; allowed: 100ms to 720h"));
    }
    if (check.timeout <= Duration::zero() || check.timeout > registry::check_interval_max) {
      return std::unexpected(invalid_option(
          "check.timeout",
          duration_text(check.timeout) + " is not allowed; allowed: above 0, up to 1h"));
    }
  }
  // The rules for a group's client judge the rest. Their times are narrower.
  check.interval = std::min<Duration>(check.interval, registry::check_interval_max);
  check.timeout = std::min(check.timeout, check.interval);
  const auto join = lease_server::checked_join(
      "services", {.id = "service", .address = address, .ttl = ttl, .check = check});
  if (!join) return std::unexpected(join.error());
  return join->member.check;
}

bool is_hidden_group(const registry::Registry& registry, std::string_view group) {
  return registry::upgrade::is_hidden(registry, group);
}

GroupMember to_public(const registry::Member& member, std::string_view group,
                      const registry::Registry& registry) {
  const bool is_looked_after = member.spec.ttl() > Duration::zero() || member.spec.has_check();
  GroupMember shown{
      .spec = public_spec(member.spec.decode()), .since = member.since, .responsible = {}};
  if (is_looked_after) {
    shown.responsible = registry.responsible(group, member.spec.id(), member.spec.check());
  }
  const registry::Origin origin = member.spec.origin();
  shown.agent = origin.agent;
  shown.token_name = origin.token_name;
  shown.joined_at = origin.joined_at;
  return shown;
}

View to_public(registry::View view) {
  return {.group = std::move(view.group),
          .number = view.number,
          .leader = std::move(view.leader),
          .members = std::move(view.members),
          .cause = std::string(to_text(view.cause)),
          .term = view.term,
          .index = view.index};
}

View to_public_heading(const registry::ViewDelta& delta) {
  return {.group = delta.group,
          .number = delta.number,
          .leader = delta.leader,
          .members = {},
          .cause = std::string(to_text(delta.cause)),
          .term = delta.term,
          .index = delta.index};
}

std::shared_ptr<const ViewChange> to_public(const registry::ViewDelta& delta,
                                            const registry::Registry& registry, MembersTold told) {
  auto change = std::make_shared<ViewChange>();
  const registry::Group* const group = registry.find(delta.group);
  const bool is_present = group != nullptr && group->number() == delta.number;
  const bool is_told =
      told == MembersTold::if_few && is_present &&
      (delta.group == registry::cluster_group || group->size() <= ViewChange::members_told_max);
  change->view = is_told ? to_public(group->view()) : to_public_heading(delta);
  for (const registry::Departure& one : delta.left) {
    change->left.push_back({one.id, std::string(to_text(one.cause))});
  }
  for (const registry::Member& one : delta.joined) {
    change->joined.push_back(to_public(one, delta.group, registry));
  }
  for (const registry::Member& one : delta.updated) {
    change->updated.push_back(to_public(one, delta.group, registry));
  }
  return change;
}

}  // namespace rollcall::runtime
