// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "rollcall/member.hpp"

/// Rows that pile up in a table when members and groups come and go.
namespace rollcall::cli {

inline bool is_short_lived_and_gone(const Member& member) {
  return member.is_short_lived &&
         (member.state == MemberState::failed || member.state == MemberState::left);
}

/// Removes the leftovers from `rows`, unless they are few. Returns a note about that, which calls
/// them `what`; it is empty if all rows stay.
template <class Row, class IsLeftover>
std::string hide_leftovers(std::vector<Row>& rows, const std::string& what,
                           IsLeftover is_leftover) {
  constexpr std::ptrdiff_t shown_max = 10;
  if (std::ranges::count_if(rows, is_leftover) <= shown_max) return {};
  return std::to_string(std::erase_if(rows, is_leftover)) + " " + what +
         " are not shown; --all lists them";
}

}  // namespace rollcall::cli
