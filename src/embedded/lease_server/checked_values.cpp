// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/checked_values.hpp"

#include <optional>
#include <string_view>
#include <utility>

#include "base/address.hpp"
#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "protocol/member/services/client_target.hpp"
#include "protocol/registry/frozen/meta_keys.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/local_check.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::lease_server {
namespace {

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

/// A target without a host is the member's address.
registry::Check to_check(const GroupMemberSpec& member) {
  registry::Check check;
  check.kind = to_kind(member.check.type);
  if (check.kind == registry::CheckKind::none) return check;
  check.target = member.check.target;
  if (check.target.empty() && member.check.type == CheckType::http) check.target = "http:///";
  if (check.target.empty() && member.check.type == CheckType::grpc) check.target = "grpc://";
  check.target = member::with_host(std::move(check.target), member.address);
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
  const auto target = member::parse_target(check);
  if (target && target->type == type) return std::nullopt;
  return invalid_option("check.target", "'" + check.target + "' cannot be checked; allowed: " +
                                            std::string(target_rule(type)) +
                                            ", or nothing where the member's address is HOST:PORT");
}

registry::Terms to_terms(const GroupMemberSpec& member) {
  if (member.shards == 0) return {.limit = member.limit};
  return {member.limit, member.shards, member.hand_over_time, member.balance_after};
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
  const auto target = member::parse_target(check);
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

}  // namespace rollcall::lease_server
