// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/cut_off.hpp"

#include <algorithm>
#include <string>

#include "protocol/member/log/stale_guard.hpp"

namespace rollcall::runtime {
namespace {

bool is_out_of_reach(const Member& member) {
  return member.state == MemberState::suspect || member.state == MemberState::failed;
}

/// Without a log, only gossip can tell. If one of two members fails, the other is no minority.
bool has_lost_all_others(const MemberList& members) {
  std::size_t lost = 0;
  for (const Member& member : members) {
    if (member.name == members.self().name) continue;
    if (member.state == MemberState::alive) return false;
    if (is_out_of_reach(member)) ++lost;
  }
  return lost >= 2;
}

/// Then there is no majority from which this member could be cut off.
bool have_voters_left(const MemberList& members, const AgreementStatus& log) {
  const auto left = std::ranges::count_if(log.voters, [&members](const std::string& name) {
    const Member* const voter = members.find(name);
    return voter != nullptr && voter->state == MemberState::left;
  });
  return left > 0 && 2 * static_cast<std::size_t>(left) >= log.voters.size();
}

bool is_cut_off(const MemberList& members, const AgreementStatus& log) {
  if (log.log.empty()) return has_lost_all_others(members);
  if (log.stale_for == Duration::zero()) return false;
  // Gossip may give others up before this member counts as stale.
  if (std::ranges::any_of(members, is_out_of_reach)) return true;
  // Whether one that has never met anybody is meant to be alone is for Arrival to decide.
  if (!log.stale_for && members.size() == 1) return false;
  return member::is_too_stale_to_stream(log.stale_for) && !have_voters_left(members, log);
}

}  // namespace

bool is_stale(const Groups& groups) {
  const auto age = groups.status().stale_for;
  return age && member::is_too_stale_to_stream(age);
}

std::optional<Error> cut_off_error(const MemberList& members, const AgreementStatus& log) {
  if (!is_cut_off(members, log)) return std::nullopt;
  const bool is_starting = !log.log.empty() && !log.stale_for;
  return Error{is_starting ? ErrorCode::not_ready : ErrorCode::no_quorum,
               "this member knows of none, but it may be cut off from the cluster; ask another"};
}

}  // namespace rollcall::runtime
