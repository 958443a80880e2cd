// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/upgrade/previous_commands.hpp"

#include <cstdint>
#include <string>
#include <variant>

#include "base/check.hpp"
#include "base/leading.hpp"
#include "protocol/registry/frozen/marks.hpp"
#include "protocol/registry/frozen/old_commands.hpp"

namespace rollcall::registry::upgrade {
namespace {

std::uint8_t old_version_of(const Command& command) {
  if (frozen::begins_version_6(command)) return 6;
  if (frozen::needs_version_5(command.action)) return 5;
  if (const auto* const renumber = std::get_if<Renumber>(&command.action)) {
    return renumber->keeps_holders ? 3 : 2;
  }
  const auto* const change = std::get_if<ChangeCluster>(&command.action);
  if (!command.is_narrow && (change != nullptr || kind_of(command.action) == Kind::join)) return 4;
  return change != nullptr && !change->leader.empty() ? 3 : 1;
}

/// A group and an id together are too long for an id.
std::string id_of_mark(std::string_view group, std::string_view id) {
  return to_text(
      LifeId{hash_bytes(id, hash_bytes(group, 1)), hash_bytes(id, hash_bytes(group, 2))});
}

}  // namespace

ByteVector encode_old(const Command& command) {
  ROLLCALL_CHECK(kind_of(command.action) <= Kind::rebalance);
  ByteVector bytes;
  Writer out(bytes);
  const std::uint8_t version = old_version_of(command);
  write_head(out, version, command);
  if (const auto* const join = std::get_if<Join>(&command.action)) {
    out.text(join->group);
    if (version >= 5) write(out, join->terms);
    write(out, join->member);
  } else if (const auto* const change = std::get_if<ChangeCluster>(&command.action)) {
    write_cluster_changes(out, *change);
    if (!change->leader.empty()) out.text(change->leader);
  } else if (const auto* const renumber = std::get_if<Renumber>(&command.action)) {
    write_renumbering(out, *renumber);
  } else {
    write(out, command.action);
  }
  return bytes;
}

Join mark(std::string_view group_of_marks, const MemberName& target, WallTime time) {
  Join join{.group = std::string(group_of_marks), .member = {}};
  join.member.id = id_of_mark(target.group, target.id);
  join.member.address = target.group;
  join.member.meta = {
      {std::string(auto_meta_key), std::string(auto_meta_off)},
      {std::string(frozen::mark_id_key), target.id},
      {std::string(frozen::mark_incarnation_key), std::to_string(target.incarnation)},
      {std::string(frozen::mark_time_key), milliseconds_text(time)}};
  return join;
}

const Member* find_mark(const Registry& registry, std::string_view group_of_marks,
                        std::string_view group, std::string_view id) {
  const Group* const marks = registry.find(group_of_marks);
  return marks == nullptr || marks->is_empty() ? nullptr : marks->find(id_of_mark(group, id));
}

bool is_hidden(const Registry& registry, std::string_view group) {
  return !registry.has_version_7() && frozen::is_group_of_marks(group);
}

}  // namespace rollcall::registry::upgrade
