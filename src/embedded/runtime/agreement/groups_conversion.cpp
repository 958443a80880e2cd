// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/groups_conversion.hpp"

#include <utility>

#include "base/leading.hpp"
#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "client/election/messages.hpp"
#include "embedded/runtime/network/client_target.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/local_check.hpp"
#include "protocol/registry/marks.hpp"
#include "protocol/registry/origin.hpp"
#include "protocol/registry/rules.hpp"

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

std::optional<registry::SpecProblem> problem_with_clients_group(std::string_view group) {
  if (!registry::is_group_of_marks(group)) return registry::problem_with_group_name(group);
  return registry::SpecProblem{"group", "another name, because rollcall itself uses this one"};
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

registry::MemberSpec to_spec(const GroupMemberSpec& member) {
  registry::MemberSpec spec;
  spec.id = member.id;
  spec.address = member.address;
  spec.ttl = member.ttl;
  spec.meta.reserve(member.meta.size());
  for (const auto& [key, value] : member.meta) spec.meta.push_back({key, value});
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
  for (const registry::MetaEntry& entry : spec.meta) {
    if (entry.key == claim_meta_key || entry.key == registry::origin_meta_key) continue;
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

/// Why a command that was committed changed nothing.
Error error_of_status(registry::Status status, const std::string& group, const std::string& id) {
  using registry::Status;
  const auto full = [](std::string message) {
    return Error{ErrorCode::not_allowed, std::move(message), "group"};
  };
  switch (status) {
    case Status::no_such_group:
      return unknown_group(group);
    case Status::lease_renewed:
      return {ErrorCode::not_allowed, "'" + id + "' has just joined again; try again", "id"};
    case Status::too_many_groups:
      return full("no more groups can be in use at once: the limit is " +
                  std::to_string(registry::groups_max) + "; release locks");
    case Status::too_many_members:
      return full("all groups together have " + std::to_string(registry::members_max) +
                  " members, which is the limit; have some leave");
    case Status::group_full:
      return full("the group '" + group + "' has " +
                  std::to_string(registry::members_per_group_max) +
                  " members, which is the limit; join another one");
    case Status::registry_full:
      return full("the details of all members together would exceed " +
                  std::to_string(registry::content_bytes_max >> 20U) +
                  " MiB, which is the limit; use less meta, or have some leave");
    case Status::other_terms:
      return full("the group '" + group + "' has other terms");
    case Status::id_in_use:
      return {ErrorCode::name_in_use,
              "'" + id + "' is a worker of '" + group +
                  "' already; renew its lease with a heartbeat, or wait for that lease to end",
              "id"};
    case Status::too_many_shards:
      return full("all groups together would have more than " +
                  std::to_string(registry::shards_max) + " shards, or more than " +
                  std::to_string(registry::sharded_groups_max) +
                  " groups would have shards; these are the limits");
    case Status::too_many_requests:
      return {
          ErrorCode::overloaded, "too many requests of this agent are in progress; try again", {}};
    case Status::unknown_session:
    case Status::already_answered:
    case Status::malformed:
      return {ErrorCode::timeout,
              "it is unknown whether this took effect; read the group and retry if needed",
              {}};
    case Status::done:
    case Status::unchanged:
    case Status::no_such_member:
    case Status::stale_life:
    case Status::removed_life:
      break;
  }
  return unknown_client(group, id);
}

std::string drained_text(const std::string& group, const std::string& id) {
  return id + " was drained from " + group +
         "; it must stop its work and leave, and can then join again";
}

Error other_terms_error(const std::string& group, const registry::Terms& terms) {
  const std::string has = terms.shards > 0
                              ? std::to_string(terms.shards) + " shards"
                              : "a limit of " + std::to_string(terms.limit) + " and no shards";
  return {ErrorCode::not_allowed,
          "the group '" + group + "' has " + has +
              "; that can change only when all its members have left",
          terms.shards > 0 ? "shards" : "limit"};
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
  if (const auto problem = problem_with_clients_group(group)) {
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
  if (const auto problem = problem_with_clients_group(group)) {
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

bool is_hidden_group(std::string_view group) {
  return registry::is_group_of_marks(group);
}

GroupMember to_public(const registry::Member& member, std::string_view group,
                      const registry::Registry& registry) {
  const bool is_looked_after = member.spec.ttl() > Duration::zero() || member.spec.has_check();
  GroupMember shown{
      .spec = public_spec(member.spec.decode()), .since = member.since, .responsible = {}};
  if (is_looked_after) {
    shown.responsible = registry.responsible(group, member.spec.id(), member.spec.check());
  }
  if (const auto origin = registry::origin_of(member.spec)) {
    shown.agent = origin->agent;
    shown.token_name = origin->token_name;
    shown.joined_at = origin->joined_at;
  }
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
                                              const std::string& group, const std::string& id) {
  using registry::Status;
  if (result.status != Status::done && result.status != Status::unchanged) {
    return std::unexpected(error_of_status(result.status, group, id));
  }
  return GroupOutcome{.changed = result.status == Status::done,
                      .group = result.group.empty() ? group : result.group,
                      .view = result.number,
                      .leads = false,
                      .token_name = result.token_name};
}

std::expected<GroupOutcome, Error> to_outcome(const registry::Result& result,
                                              const std::string& group, const std::string& id,
                                              const consensus::Agreement& agreement) {
  using registry::Status;
  if (result.status == Status::done) return to_outcome(result, group, id);
  const registry::Group* const found = agreement.registry().find(group);
  if (result.status == Status::other_terms && found != nullptr) {
    return std::unexpected(other_terms_error(group, found->terms()));
  }
  if (result.status == Status::id_in_use && (found == nullptr || found->terms().shards == 0)) {
    const registry::Member* const member = found == nullptr ? nullptr : found->find(id);
    if (member != nullptr && registry::is_drained(agreement.registry(), group, *member)) {
      return std::unexpected(Error{ErrorCode::name_in_use, drained_text(group, id), "id"});
    }
    return std::unexpected(Error{ErrorCode::name_in_use,
                                 id + " is in " + group + " already; waiting for its lease to end",
                                 "id"});
  }
  if (result.status == Status::group_full && found != nullptr && found->terms().shards > 0) {
    return std::unexpected(Error{ErrorCode::not_allowed,
                                 "the group '" + group + "' has " +
                                     std::to_string(registry::workers_per_group_max) +
                                     " workers, which is the limit",
                                 "group"});
  }
  return to_outcome(result, group, id);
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
  if (member != nullptr && registry::is_drained(registry, group, *member)) {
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
