// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/keys.hpp"

/// What KeyChange::cut_off means, for the member that enforces it and the command that plans ahead.
namespace rollcall {

inline constexpr std::string_view all_absent = "@absent";
inline constexpr std::string_view all_short_lived = "@short-lived";

inline bool may_cut_off(const std::vector<std::string>& cut_off, const MemberKeys& member) {
  return std::ranges::any_of(cut_off, [&member](const std::string& word) {
    if (word == all_absent) return !member.running;
    if (word == all_short_lived) return !member.running && member.is_short_lived;
    return word == member.member;
  });
}

}  // namespace rollcall
