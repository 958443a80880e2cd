// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "protocol/registry/commands.hpp"

/// Before version 7, a drain and the time of a turn were *marks*: members of hidden groups, each of
/// which names one incarnation of another member.
///
/// Source: PROTOCOL.md, "The switch to version 7".
namespace rollcall::registry::frozen {

inline constexpr std::string_view turns_group = "rollcall.turns";
inline constexpr std::string_view drains_group = "rollcall.drains";
inline constexpr std::string_view lapses_group = "rollcall.lapses";
inline constexpr std::array groups_of_marks = {turns_group, drains_group, lapses_group};

constexpr bool is_group_of_marks(std::string_view group) {
  return std::ranges::contains(groups_of_marks, group);
}

/// The keys of a mark's meta, in their order. Its address is the group of its target.
inline constexpr std::string_view mark_id_key = "id";
inline constexpr std::string_view mark_incarnation_key = "incarnation";
inline constexpr std::string_view mark_time_key = "time";

MemberName target_of_mark(const Record& mark);

}  // namespace rollcall::registry::frozen
