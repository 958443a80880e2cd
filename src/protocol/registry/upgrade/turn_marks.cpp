// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/upgrade/turn_marks.hpp"

#include <string>

#include "protocol/registry/frozen/marks.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"

namespace rollcall::registry::upgrade {

void TurnMarks::on_applied(const Applied& applied, const Registry& registry, Instant now) {
  if (registry.has_version_7()) return due_.clear();
  for (const ViewDelta& view : applied.changes) {
    if (view.group == cluster_group || frozen::is_group_of_marks(view.group)) continue;
    for (const Member* const one : registry.find(view.group)->successors_in(view)) {
      due_.emplace_back(now + delay, MemberName{view.group, std::string(one->spec.id())});
    }
    for (const Departure& one : view.left) {
      if (find_mark(registry, frozen::turns_group, view.group, one.id) == nullptr) continue;
      due_.emplace_back(now + delay, MemberName{view.group, one.id});
    }
  }
}

void TurnMarks::forget(Instant until) {
  while (!due_.empty() && due_.front().first <= until) due_.pop_front();
}

std::vector<Action> TurnMarks::take_due(const Registry& registry, Instant until) {
  std::vector<Action> actions;
  for (; !due_.empty() && due_.front().first <= until; due_.pop_front()) {
    MemberName& name = due_.front().second;
    const Member* const member = registry.find_member(name);
    const Member* const stored = find_mark(registry, frozen::turns_group, name.group, name.id);
    if (stored != nullptr &&
        registry.find_member(frozen::target_of_mark(stored->spec)) != nullptr) {
      continue;
    }
    const bool has_turn = member != nullptr && member->state.turn_began != WallTime() &&
                          member->spec.origin().joined_at;
    // Marks count towards the registry's limits, so they leave the last tenth to clients.
    if (has_turn && registry.has_room(members_max / 10, content_bytes_max / 10)) {
      name.incarnation = member->since;
      actions.emplace_back(mark(frozen::turns_group, name, member->state.turn_began));
    } else if (stored != nullptr) {
      const LeaseName lease{std::string(frozen::turns_group), std::string(stored->spec.id()),
                            stored->granted};
      actions.emplace_back(Evict{Cause::removed, {lease}});
    }
  }
  return actions;
}

}  // namespace rollcall::registry::upgrade
