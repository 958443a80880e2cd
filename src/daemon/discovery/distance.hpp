// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string_view>
#include <vector>

#include "daemon/discovery/catalog.hpp"
#include "rollcall/member.hpp"

/// How far apart members are.
namespace rollcall::discovery {

struct Distance {
  std::chrono::nanoseconds rtt{0};
  /// By this agent; else it is estimated from the coordinates of both.
  bool is_measured = false;
};
/// Nothing while neither is possible: members know their coordinates some ten seconds after a
/// start.
std::optional<Distance> distance_between(const MemberList& members, const Member& one,
                                         const Member& other);

/// Those of the member of that name first, then as far as others are from it; where that is not
/// known, last.
void sort_by_distance(std::vector<Instance>& instances, const MemberList& members,
                      std::string_view from);

}  // namespace rollcall::discovery
