// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/ids.hpp"
#include "protocol/consensus/raft/types.hpp"

namespace rollcall::consensus::raft {

/// The replicas of the log: voters, whose majority decides, and learners, which only follow.
///
/// Order:  both lists are in ascending order and have no member in common.
/// Limits: members_max in both lists together; name_bytes_max a name.
struct Membership {
  static constexpr std::size_t members_max = 64;
  static constexpr std::size_t name_bytes_max = 128;

  std::vector<VoterId> voters;
  std::vector<VoterId> learners;
  /// The number of voters that an operator has set; 0 if none was set.
  std::uint8_t wanted = 0;
  /// The greatest odd number of voters that there were, up to `wanted`: what is to be kept up.
  std::uint8_t seats = 0;
  /// Whose each vote is, as far as it was said. A voter whose name has another id by now has lost
  /// its directory.
  std::map<VoterId, std::string> names;

  /// Releases up to 0.4 store here how a log ranks when they merge it with another.
  std::array<std::uint8_t, 26> unused{};

  bool operator==(const Membership&) const = default;

  [[nodiscard]] bool is_voter(VoterId id) const;
  [[nodiscard]] bool is_learner(VoterId id) const;
  [[nodiscard]] bool is_member(VoterId id) const { return is_voter(id) || is_learner(id); }
  /// The least number of voters that two decisions cannot have disjoint.
  [[nodiscard]] std::size_t quorum() const { return voters.size() / 2 + 1; }
  /// Ordered, disjoint, nobody named "nobody", within the limit.
  [[nodiscard]] bool is_valid() const;
};

enum class ChangeKind : std::uint8_t {
  add_learner,  // begins to receive the log
  promote,      // a learner that has caught up becomes a voter
  demote,       // a voter becomes a learner
  remove,
  note  // nobody's part changes: only the notes do
};

/// A step from one membership to the next: at most one voter differs, so that the majorities of
/// both always share a voter.
///
/// Source: Ongaro 2014, section 4.1.
struct MembershipChange {
  ChangeKind kind{};
  VoterId member{};
  /// Notes for Membership::wanted (0: as it is) and names (of members; others are left out).
  std::uint8_t wanted = 0;
  std::map<VoterId, std::string> names;

  bool operator==(const MembershipChange&) const = default;
};

/// The membership after a change; nothing if the change does not apply to it (adds a member,
/// promotes what is no learner, takes the last voter, notes what is known, the log has ended, …).
std::optional<Membership> changed(const Membership& membership, const MembershipChange& change);

/// The form that log entries and snapshots carry. Layout: PROTOCOL.md, "The replicated log".
/// Version 1, which has no notes, is read too.
ByteVector encode(const Membership& membership);
/// Nothing if these bytes are no valid membership.
std::optional<Membership> decode_membership(Bytes bytes);

}  // namespace rollcall::consensus::raft
