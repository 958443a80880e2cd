// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/lost_leases.hpp"

namespace rollcall::member {

LostLease LostLease::of(const registry::Loss& loss) {
  const registry::Origin origin = loss.member.origin();
  return {.group = loss.group,
          .id = std::string(loss.member.id()),
          .reason = to_text(loss.reason),
          .is_by_operator = loss.is_by_operator(),
          .agent = std::string(origin.agent),
          .token_name = std::string(origin.token_name),
          .joined_at = origin.joined_at};
}

void LostLeases::add(const registry::Loss& loss, WallTime time) {
  ++counts_.at(std::to_underlying(loss.reason));
  if (recent_.size() == recent_max) recent_.pop_back();
  recent_.emplace(recent_.begin(), time, LostLease::of(loss));
}

std::vector<std::pair<std::string, std::uint64_t>> LostLeases::counts() const {
  std::vector<std::pair<std::string, std::uint64_t>> counts;
  counts.reserve(counts_.size());
  for (std::size_t i = 0; i < counts_.size(); ++i) {
    counts.emplace_back(registry::Loss::reason_names.at(i), counts_.at(i));
  }
  return counts;
}

}  // namespace rollcall::member
