// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <vector>

#include "protocol/consensus/log.hpp"
#include "protocol/gossip/membership/member_table.hpp"

namespace rollcall::member {

/// What the agreement must know of every member, taken from the core's records.
///
/// Limits:  O(changed) a round; pointers are copied only when something in it has changed, for most
///          changes of a record (round trips, incarnations) are none of its matter.
/// Threads: none.
class AgentPeers {
 public:
  /// Takes over the records in the given slots; true if the list is another now.
  /// With `knows_log`, it is no news that another member has found the log too.
  bool update(const gossip::MemberTable& table, std::span<const gossip::Slot> changed,
              bool knows_log = false);
  /// Updates the round trips to the members that store a log; true if one has clearly changed.
  bool measure(const gossip::MemberTable& table, gossip::Slot self);
  [[nodiscard]] consensus::Peers list() const;
  /// Whether a live member stores a log.
  [[nodiscard]] bool has_live_log() const;

 private:
  bool forget_gone(const gossip::MemberTable& table, std::span<const gossip::Slot> changed);

  consensus::Peers::Shared by_slot_;  // null: nobody
  std::vector<gossip::Slot> order_;   // those that are not null, by name
};

}  // namespace rollcall::member
