// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/marks.hpp"

#include <charconv>
#include <string>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "base/leading.hpp"

namespace rollcall::registry {
namespace {

// In the order of a meta's keys, after auto_meta_key.
constexpr std::string_view mark_id_key = "id";
constexpr std::string_view mark_incarnation_key = "incarnation";
constexpr std::string_view mark_time_key = "time";

/// A group and an id together are too long for an id.
std::string id_of_mark(std::string_view group, std::string_view id) {
  return to_text(
      LifeId{hash_bytes(id, hash_bytes(group, 1)), hash_bytes(id, hash_bytes(group, 2))});
}

std::uint64_t marked_incarnation(const Record& mark) {
  const std::string_view text = mark.meta(mark_incarnation_key).value_or("");
  std::uint64_t incarnation = UINT64_MAX;  // 0 would mean any
  std::from_chars(text.data(), text.data() + text.size(), incarnation);
  return incarnation;
}

}  // namespace

Join mark(MarkKind kind, const MemberName& target, WallTime time) {
  Join join{.group = std::string(group_of_marks(kind)), .member = {}};
  join.member.id = id_of_mark(target.group, target.id);
  join.member.address = target.group;
  join.member.meta = {{std::string(auto_meta_key), std::string(auto_meta_off)},
                      {std::string(mark_id_key), target.id},
                      {std::string(mark_incarnation_key), std::to_string(target.incarnation)},
                      {std::string(mark_time_key), milliseconds_text(time)}};
  return join;
}

MemberName target_of_mark(const Record& mark) {
  return {.group = std::string(mark.address()),
          .id = std::string(mark.meta(mark_id_key).value_or("")),
          .incarnation = marked_incarnation(mark)};
}

bool is_spent_mark(const Registry& registry, std::string_view group, const Record& mark) {
  return group == group_of_marks(MarkKind::lapse) ||
         registry.find_member(target_of_mark(mark)) == nullptr;
}

const Member* find_mark(const Registry& registry, MarkKind kind, std::string_view group,
                        std::string_view id) {
  const Group* const marks = registry.find(group_of_marks(kind));
  if (marks == nullptr || marks->is_empty()) return nullptr;
  const Member* const found = marks->find(id_of_mark(group, id));
  const bool is_same =
      found != nullptr && found->spec.address() == group && found->spec.meta(mark_id_key) == id;
  return is_same ? found : nullptr;
}

std::optional<WallTime> time_of_mark(const Registry& registry, MarkKind kind,
                                     std::string_view group, const Member& member) {
  const Member* const found = find_mark(registry, kind, group, member.spec.id());
  if (found == nullptr || marked_incarnation(found->spec) != member.since) return std::nullopt;
  return parse_milliseconds(found->spec.meta(mark_time_key).value_or("")).value_or(WallTime());
}

std::vector<ByteVector> renumber_with_marks(Registry& registry, const Renumber& renumber,
                                            std::uint64_t term) {
  std::vector<std::tuple<MarkKind, MemberName, WallTime>> kept;
  for (const MarkKind kind : {MarkKind::turn, MarkKind::drain}) {
    const Group* const marks = registry.find(group_of_marks(kind));
    if (marks == nullptr) continue;
    for (const auto& [standing, one] : marks->members()) {
      if (is_spent_mark(registry, marks->name(), one.spec)) continue;
      const auto time = parse_milliseconds(one.spec.meta(mark_time_key).value_or(""));
      kept.emplace_back(kind, target_of_mark(one.spec), time.value_or(WallTime()));
    }
  }
  std::vector<ByteVector> commands;
  const auto apply = [&](Action action) {
    commands.push_back(encode(Command{.request = {}, .action = std::move(action)}));
    const auto applied =
        registry.apply({.term = term, .index = registry.index() + 1, .command = commands.back()});
    ROLLCALL_CHECK(applied.has_value());
  };
  apply(renumber);
  for (auto& [kind, target, time] : kept) {
    target.incarnation = registry.find_member({target.group, target.id})->since;
    apply(mark(kind, target, time));
  }
  return commands;
}

}  // namespace rollcall::registry
