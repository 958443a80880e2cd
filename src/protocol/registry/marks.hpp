// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/wall_time.hpp"
#include "protocol/registry/registry.hpp"

/// What becomes known of a lease after its join. No command can change an entry only if it is still
/// the same one, so each such fact is a member of a hidden group, and names one incarnation. A late
/// mark thus touches no lease, and members of every version store it.
///
/// Source: PROTOCOL.md, "Origins and marks".
namespace rollcall::registry {

enum class MarkKind : std::uint8_t {
  turn,   // it has waited, and became a holder at that time
  drain,  // it is asked to stop, and its lease is not renewed any more
  lapse   // it had to stop for want of a renewal, but has its lease again. Only the event counts
};

inline constexpr std::array all_mark_kinds = {MarkKind::turn, MarkKind::drain, MarkKind::lapse};

constexpr std::string_view group_of_marks(MarkKind kind) {
  if (kind == MarkKind::turn) return "rollcall.turns";
  return kind == MarkKind::drain ? "rollcall.drains" : "rollcall.lapses";
}
constexpr bool is_group_of_marks(std::string_view group) {
  return std::ranges::any_of(all_mark_kinds,
                             [group](MarkKind kind) { return group == group_of_marks(kind); });
}

/// It replaces the mark of another incarnation.
Join mark(MarkKind kind, const MemberName& target, WallTime time);
/// The incarnation that a member of a group of marks is about.
MemberName target_of_mark(const Record& mark);
/// Whether a member of that group of marks has served its purpose.
bool is_spent_mark(const Registry& registry, std::string_view group, const Record& mark);
/// Of whichever incarnation; null if there is none.
const Member* find_mark(const Registry& registry, MarkKind kind, std::string_view group,
                        std::string_view id);
/// Empty unless this very member has such a mark.
std::optional<WallTime> time_of_mark(const Registry& registry, MarkKind kind,
                                     std::string_view group, const Member& member);

/// Applies the command at the next index, and then the marks that follow their members to their new
/// incarnations. Returns all these commands, encoded and in order.
std::vector<ByteVector> renumber_with_marks(Registry& registry, const Renumber& renumber,
                                            std::uint64_t term);

inline bool is_drained(const Registry& registry, std::string_view group, const Member& member) {
  return time_of_mark(registry, MarkKind::drain, group, member).has_value();
}
/// A lease that is drained, or a worker that is.
inline bool is_draining(const Registry& registry, const Group& group, const Member& member) {
  if (group.shards() == nullptr) return is_drained(registry, group.name(), member);
  return group.shards()->workers().at(member.standing).state == WorkerState::draining;
}

}  // namespace rollcall::registry
