// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/frozen/old_commands.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <variant>

#include "base/text.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::registry::frozen {
namespace {

void read_old_join(Reader& in, std::uint8_t version, Join& join) {
  join.group = read_clients_group(in);
  join.terms = version >= 5 ? read_terms(in) : Terms();
  read_spec(in, join.member);
  in.require(!problem_with_terms(join) && !has_fields(join.member));
}

ChangeCluster read_old_change(Reader& in, std::uint8_t version) {
  ChangeCluster change = read_cluster_changes(in);
  if (version == 3 || (version == 4 && in.left() > 0)) change.leader = read_name(in);
  in.require(!change.removed.empty() || !change.joined.empty() || !change.leader.empty());
  return change;
}

}  // namespace

bool has_version(Kind kind, std::uint8_t version) {
  switch (kind) {
    case Kind::join:
      return version == 1 || version == 4 || version == 5 || version == 6;
    case Kind::leave:
    case Kind::evict:
      return version == 1 || version == 5;
    case Kind::change_cluster:
      return version == 1 || version == 3 || version == 4;
    case Kind::renumber:
      return version == 2 || version == 3;
    case Kind::release_shards:
      return version == 5 || version == 6;
    case Kind::set_worker:
    case Kind::rebalance:
      return version == 5;
    default:
      return false;
  }
}

bool is_group_name(std::string_view name) {
  if (!name.contains('/') && !name.contains(':')) return is_valid_name(name);
  std::string plain(name);
  std::ranges::replace_if(plain, [](char c) { return c == '/' || c == ':'; }, '.');
  return is_valid_name(plain);
}

bool needs_version_5(std::string_view group, const Terms& terms) {
  return !terms.is_plain() || group.contains('/') || group.contains(':');
}

bool needs_version_5(const Action& action) {
  if (const auto* const join = std::get_if<Join>(&action)) {
    return needs_version_5(join->group, join->terms);
  }
  return kind_of(action) > Kind::renumber ||
         names_group(action, [](std::string_view group) { return needs_version_5(group); });
}

bool wants_version_6(const Action& action) {
  const auto* const join = std::get_if<Join>(&action);
  if (join == nullptr) return std::holds_alternative<ReleaseShards>(action);
  return join->terms.shards > 0;
}

bool begins_version_6(const Command& command) {
  return wants_version_6(command.action) && !command.keeps_old_placement;
}

void read_command(Reader& in, std::uint8_t version, Command& command) {
  const Kind kind = in.choice(Kind::rebalance);
  in.require(has_version(kind, version));
  command.request = read_request(in);
  if (kind == Kind::join) {
    if (kind_of(command.action) != kind) command.action = Join();
    read_old_join(in, version, std::get<Join>(command.action));
  } else if (kind == Kind::change_cluster) {
    command.action = read_old_change(in, version);
  } else if (kind == Kind::renumber) {
    Renumber renumber = read_renumbering(in);
    renumber.keeps_holders = version == 3;
    command.action = renumber;
  } else {
    read_action(in, kind, command.action);
  }
  command.time = {};
  command.is_old = true;
  command.is_narrow = version < 4 && (kind == Kind::join || kind == Kind::change_cluster);
  command.keeps_old_placement = version == 5 && wants_version_6(command.action);
  in.require(!names_group(command.action, std::not_fn(is_group_name)));
  in.require(version == 6 ? wants_version_6(command.action)
                          : (version == 5) == needs_version_5(command.action));
}

}  // namespace rollcall::registry::frozen
