// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/groups_conversion.hpp"

#include <utility>

#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "client/election/messages.hpp"
#include "embedded/runtime/agreement/refusal_texts.hpp"
#include "embedded/runtime/network/client_target.hpp"
#include "protocol/registry/frozen/meta_keys.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/local_check.hpp"
#include "protocol/registry/rules.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

namespace rollcall::runtime {
namespace {

constexpr Duration service_interval_max = std::chrono::hours(720);

/// What was found, where it is short enough to be shown.
std::string found_text(const registry::MemberSpec& spec, const std::string& group,
                       std::string_view field) {
  constexpr std::size_t shown_max = 64;
  std::string found;
  if (field == "group") found = group;
  if (field == "id") found = spec.id;
  if (field == "check.target") found = spec.check.target;
  std::string number;
  if (field == "ttl") number = duration_text(spec.ttl);
  if (field == "check.interval") number = duration_text(spec.check.interval);
  if (field == "check.timeout") number = duration_text(spec.check.timeout);
  if (field == "check.misses") number = std::to_string(spec.check.misses);
  if (!number.empty()) return number + " is not allowed; allowed: ";
  if (found.empty() || found.size() > shown_max || !is_utf8(found)) return "allowed: ";
  return "'" + found + "' is not allowed; allowed: ";
}

Error problem_error(const registry::SpecProblem& problem, const registry::MemberSpec& spec,
                    const std::string& group) {
  return invalid_option(problem.field,
                        found_text(spec, group, problem.field) + std::string(problem.allowed));
}

registry::CheckKind to_kind(CheckType type) {
  switch (type) {
    case CheckType::none:
      return registry::CheckKind::none;
    case CheckType::tcp:
      return registry::CheckKind::tcp;
    case CheckType::http:
    case CheckType::grpc:  // its target tells them apart, also to members that know no such check
      return registry::CheckKind::http;
    case CheckType::command:
      break;  // checked_join() refuses it
  }
  return registry::CheckKind::none;
}

CheckType to_type(const registry::Check& check) {
  switch (check.kind) {
    case registry::CheckKind::none:
      return CheckType::none;
    case registry::CheckKind::tcp:
      return CheckType::tcp;
    case registry::CheckKind::http:
      return type_of_target(check.target) == CheckType::grpc ? CheckType::grpc : CheckType::http;
  }
  return CheckType::none;
}

/// A target without a host is the member's address.
registry::Check to_check(const GroupMemberSpec& member) {
  registry::Check check;
  check.kind = to_kind(member.check.type);
  if (check.kind == registry::CheckKind::none) return check;
  check.target = member.check.target;
  if (check.target.empty() && member.check.type == CheckType::http) check.target = "http:///";
  if (check.target.empty() && member.check.type == CheckType::grpc) check.target = "grpc://";
  check.target = with_host(std::move(check.target), member.address);
  check.interval = member.check.interval;
  check.timeout = member.check.timeout;
  check.misses = member.check.misses;
  return check;
}

/// A program may pass on the keys that an agent of release 0.4 has shown it.
registry::Meta to_meta(const Tags& given) {
  registry::Meta meta;
  meta.reserve(given.size());
  for (const auto& [key, value] : given) {
    if (!registry::frozen::is_key_of_field(key)) meta.push_back({key, value});
  }
  return meta;
}

registry::MemberSpec to_spec(const GroupMemberSpec& member) {
  registry::MemberSpec spec;
  spec.id = member.id;
  spec.address = member.address;
  spec.ttl = member.ttl;
  spec.meta = to_meta(member.meta);
  spec.check = to_check(member);
  return spec;
}

/// What may stand there, beside nothing where the member's address is HOST:PORT.
std::string_view target_rule(CheckType type) {
  switch (type) {
    case CheckType::http:
      return "http://HOST:PORT/PATH or https://HOST:PORT/PATH (https+insecure:// takes any "
             "certificate)";
    case CheckType::grpc:
      return "grpc://HOST:PORT/SERVICE, or grpcs:// for TLS (grpcs+insecure:// takes any "
             "certificate)";
    case CheckType::none:
    case CheckType::tcp:
    case CheckType::command:
      break;
  }
  return "HOST:PORT";
}

/// A target that nobody can be asked at would remove the member for no fault of its own.
std::optional<Error> check_target(const registry::Check& check, CheckType type) {
  if (check.kind == registry::CheckKind::none) return std::nullopt;
  const auto target = parse_target(check);
  if (target && target->type == type) return std::nullopt;
  return invalid_option("check.target", "'" + check.target + "' cannot be checked; allowed: " +
                                            std::string(target_rule(type)) +
                                            ", or nothing where the member's address is HOST:PORT");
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

registry::Terms to_terms(const GroupMemberSpec& member) {
  if (member.shards == 0) return {.limit = member.limit};
  return {member.limit, member.shards, member.hand_over_time, member.balance_after};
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

std::expected<registry::Join, Error> checked_join(const std::string& group,
                                                  const GroupMemberSpec& member) {
  if (member.check.type == CheckType::command) {
    return std::unexpected(invalid_option(
        "check.type", "other members would run that command; allowed: tcp, http or grpc"));
  }
  if (!member.check.method.empty() || !member.check.headers.empty() || !member.check.body.empty()) {
    return std::unexpected(
        invalid_option("check", "only a check of a service has a method, headers and a body"));
  }
  if (member.check.successes != 1 || member.check.status != 0) {
    return std::unexpected(
        invalid_option(member.check.status != 0 ? "check.status" : "check.successes",
                       "only a check of a service has this field, not one of a client in a group"));
  }
  registry::Join join{.group = group, .member = to_spec(member), .terms = to_terms(member)};
  if (const auto problem = registry::problem_with_group_name(group)) {
    return std::unexpected(problem_error(*problem, join.member, group));
  }
  if (const auto problem = registry::problem_with(join.member)) {
    return std::unexpected(problem_error(*problem, join.member, group));
  }
  if (const auto problem = registry::problem_with_terms(join)) {
    return std::unexpected(problem_error(*problem, join.member, group));
  }
  if (member.shards > 0 && member.ends_with_member) {
    return std::unexpected(
        invalid_option("ends_with_member",
                       "not for a worker with shards, which may work on after its agent fails"));
  }
  if (auto error = check_target(join.member.check, member.check.type)) {
    return std::unexpected(std::move(*error));
  }
  return join;
}

std::expected<registry::Meta, Error> checked_meta(const Tags& meta) {
  registry::Meta entries = to_meta(meta);
  const auto problem = registry::problem_with(entries);
  if (problem) return std::unexpected(problem_error(*problem, {}, {}));
  return entries;
}

std::expected<void, Error> tie_to_host(registry::Check& check, const std::string& member,
                                       const std::string& address) {
  const auto target = parse_target(check);
  if (!target || !is_loopback(target->host_port)) return {};
  if (const auto own = parse_address(address); own && own->is_loopback()) return {};
  registry::Check stored =
      registry::to_stored({.member = member,
                           .host = std::string(registry::LocalCheck::host_of(address)),
                           .check = check});
  if (stored.target.size() > registry::check_target_bytes_max) {
    const std::size_t room =
        registry::check_target_bytes_max - (stored.target.size() - check.target.size());
    return std::unexpected(invalid_option(
        "check.target", "found " + std::to_string(check.target.size()) +
                            " bytes; allowed for a loopback address at this member: at most " +
                            std::to_string(room)));
  }
  check = std::move(stored);
  return {};
}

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
  const auto join =
      checked_join("services", {.id = "service", .address = address, .ttl = ttl, .check = check});
  if (!join) return std::unexpected(join.error());
  return join->member.check;
}

std::expected<void, Error> check_client(const std::string& group, const std::string& id) {
  registry::MemberSpec spec;
  spec.id = id;
  if (const auto problem = registry::problem_with_group_name(group)) {
    return std::unexpected(problem_error(*problem, spec, group));
  }
  if (const auto problem = registry::problem_with_id(id)) {
    return std::unexpected(problem_error(*problem, spec, group));
  }
  return {};
}

std::expected<void, Error> check_removal(const std::string& group, const std::string& id) {
  if (group != registry::cluster_group) return check_client(group, id);
  return check_client(std::string(registry::default_group), id);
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

std::expected<GroupOutcome, Error> to_outcome(const registry::Result& result,
                                              const std::string& group, const std::string& id,
                                              const registry::Registry& registry) {
  using registry::Status;
  if (result.status != Status::done && result.status != Status::unchanged) {
    return std::unexpected(refusal_error(result.status, group, id, registry.find(group)));
  }
  return GroupOutcome{.changed = result.status == Status::done,
                      .group = result.group.empty() ? group : result.group,
                      .view = result.number,
                      .leads = false,
                      .incarnation = result.incarnation,
                      .token_name = result.token_name};
}

std::expected<void, Error> to_heartbeat_answer(registry::Heartbeat heartbeat,
                                               const registry::Registry& registry,
                                               const registry::MemberName& holder) {
  switch (heartbeat) {
    case registry::Heartbeat::renewed:
      return {};
    case registry::Heartbeat::not_leading:
      return std::unexpected(to_error(consensus::RequestFailure::no_leader, {}));
    case registry::Heartbeat::no_such_lease:
    case registry::Heartbeat::expiring:
      break;
  }
  const auto& [group, id, incarnation] = holder;
  const registry::Member* const member = registry.find_member(holder);
  if (member != nullptr && registry.find(group)->is_condemned(*member)) {
    return std::unexpected(
        Error{ErrorCode::unknown_member,
              "the lease of '" + id + "' in the group '" + group +
                  "' is running out: it was removed, or did not release its shards in time",
              "id"});
  }
  if (member != nullptr && member->state.is_drained) {
    return std::unexpected(Error{ErrorCode::unknown_member, drained_text(group, id),
                                 std::string(election::drained_field)});
  }
  if (member != nullptr && member->spec.ttl() == Duration::zero()) {
    return std::unexpected(
        Error{ErrorCode::not_allowed,
              "'" + id + "' is in the group '" + group +
                  "' without a lease, so there is nothing to renew: it stays until it leaves",
              "id"});
  }
  return std::unexpected(
      Error{ErrorCode::unknown_member,
            "'" + id + "' has no lease in the group '" + group + "' (any more); it must join again",
            "id"});
}

Error to_error(consensus::RequestFailure failure, const consensus::Reason& reason) {
  using Kind = consensus::Reason::Kind;
  const std::string trouble = to_text(reason);
  const std::string why = trouble.empty() ? "" : ": " + trouble;
  switch (failure) {
    case consensus::RequestFailure::no_leader:
      // In these cases, there are no voters that could be missing: not yet, or etcd has the log.
      if (reason.kind == Kind::no_founder || reason.kind == Kind::too_few_founders ||
          reason.kind == Kind::seeds_silent || reason.kind == Kind::engine_error) {
        return {ErrorCode::no_quorum, "not saved: " + trouble, {}};
      }
      if (reason.kind == Kind::listens_before_founding) {
        return {ErrorCode::no_quorum, "not saved: the cluster is still starting; try again", {}};
      }
      return {ErrorCode::no_quorum,
              "not saved: no majority of voters can be reached" +
                  (trouble.empty() ? std::string(": no leader of the Raft log was found in time")
                                   : why) +
                  "; try again",
              {}};
    case consensus::RequestFailure::timeout:
      return {ErrorCode::timeout,
              "the outcome is unknown: this was not committed in time, but may still be; retry, or "
              "read the current state" +
                  (trouble.empty() ? "" : ". Cause: " + trouble),
              {}};
    case consensus::RequestFailure::overloaded:
      return {ErrorCode::overloaded,
              "not saved: too many requests are waiting at this agent; try again a little later",
              {}};
    case consensus::RequestFailure::too_large:
      break;
  }
  return {ErrorCode::invalid_option, "not saved: the member's details are too long", "meta"};
}

Error unknown_group(const std::string& group) {
  return {ErrorCode::unknown_member,
          "there is no group '" + group + "'; a group is created when its first member joins",
          "group"};
}

Error unknown_client(const std::string& group, const std::string& id) {
  return {ErrorCode::unknown_member,
          "the group '" + group + "' has no member '" + id + "'; it must join first", "id"};
}

}  // namespace rollcall::runtime
