// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/distance.hpp"

#include <algorithm>

namespace rollcall::discovery {

std::optional<Distance> distance_between(const MemberList& members, const Member& one,
                                         const Member& other) {
  if (one.name == other.name) return Distance{};
  const std::string& self = members.self().name;
  if (one.name == self && other.rtt) return Distance{.rtt = *other.rtt, .is_measured = true};
  if (other.name == self && one.rtt) return Distance{.rtt = *one.rtt, .is_measured = true};
  if (!one.coordinates || !other.coordinates) return std::nullopt;
  return Distance{.rtt = estimated_rtt(*one.coordinates, *other.coordinates)};
}

void sort_by_distance(std::vector<Instance>& instances, const MemberList& members,
                      std::string_view from) {
  const Member* const here = members.find(from);
  if (here == nullptr) return;
  std::ranges::stable_sort(instances, {}, [&](const Instance& one) {
    const auto distance = distance_between(members, *here, *one.member);
    return distance ? distance->rtt : std::chrono::nanoseconds::max();
  });
}

}  // namespace rollcall::discovery
