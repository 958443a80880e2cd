// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// How a registry of the versions before 7 gets its fields. Old logs are replayed for good, so every
// release must convert them in exactly this way.
#include <algorithm>
#include <ranges>
#include <string>

#include "base/leading.hpp"
#include "protocol/registry/conditions.hpp"
#include "protocol/registry/frozen/marks.hpp"
#include "protocol/registry/mutants.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::registry {

void Registry::read_mark(std::string_view group_of_marks, const Record& mark, Applied& applied) {
  const MemberName name = frozen::target_of_mark(mark);
  const Member* const member = find_member(name);
  if (member == nullptr) return;
  Group& group = *groups_.find(name.group);
  if (group_of_marks == frozen::drains_group) {
    drain(group, *member, applied);
  } else if (group_of_marks == frozen::turns_group) {
    MemberState state = member->state;
    state.turn_began =
        parse_milliseconds(mark.meta(frozen::mark_time_key).value_or("")).value_or(WallTime());
    group.set_state(*member, state);
  }
}

void Registry::derive_states() {
  for (const std::string& name : groups() | std::views::keys) {
    Group& group = *groups_.find(name);
    for (const Member& member : group.members() | std::views::values) {
      const bool has_auto = member.spec.meta(auto_meta_key).has_value();
      group.set_state(member, {.takes_turns = takes_turns({name, member.spec.id(), group.terms(),
                                                           member.spec.ttl(), has_auto})});
    }
    group.restore_takes_turns(!group.is_empty() && group.leader()->state.takes_turns);
  }
  Applied ignored;
  for (const std::string_view name : frozen::groups_of_marks) {
    const Group* const marks = find(name);
    if (marks == nullptr || is_mutant(ConditionMutant::switch_forgets_marks)) continue;
    for (const Member& mark : marks->members() | std::views::values) {
      read_mark(name, mark.spec, ignored);
    }
  }
}

void Registry::drop_marks() {
  for (const std::string_view name : frozen::groups_of_marks) {
    Group* const marks = groups_.find(name);
    if (marks == nullptr) continue;
    ViewDelta draft;
    while (!marks->is_empty()) remove(*marks, *marks->leader(), Cause::removed, draft);
    if (!draft.is_empty()) groups_.commit(*marks, draft, stamp());
    forgotten_number_ = std::max(forgotten_number_, marks->number());
    groups_.erase(*marks);
  }
}

void Registry::begin_version_7() {
  if (!has_version_6_) begin_version_6();
  // What this member has noted by itself may differ from what another has.
  derive_states();
  drop_marks();
  groups_.forget_choices();
  for (const std::string& name : groups() | std::views::keys) {
    Group& group = *groups_.find(name);
    if (group.takes_turns()) group.restore_reserved();
    for (const Member& member : group.members() | std::views::values) {
      MemberSpec spec = member.spec.decode();
      // A losing candidate may have replaced the winner's claim, so nobody gets the entry by it.
      if (spec.claim) spec.claim->clear();
      content_bytes_ = content_bytes_ - member.spec.content_bytes() + content_bytes(spec);
      group.replace_record(member, record_of(spec));
    }
  }
  has_version_7_ = true;
}

}  // namespace rollcall::registry
