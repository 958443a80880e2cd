// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "lab/sim/checkers/base.hpp"
#include "lab/sim/world/host_id.hpp"
#include "lab/sim/world/world.hpp"
#include "protocol/gossip/membership/record.hpp"

namespace rollcall::sim {

/// What a look at a member's table has found since the look before.
struct TableChanges {
  /// The first look, or the first after it was out: everything is new.
  bool is_first = false;
  std::vector<gossip::Slot> slots;
  /// Names that had a record in a slot that has another's now, or nobody's.
  std::vector<std::string> gone;
};

/// What a member lists only moves forward, in one order for all: no life after a later one, no
/// life in a life that is over, no suspicion lifted but by a higher incarnation; and no
/// incarnation is higher than the member's own.
///
/// Says the order of PROTOCOL.md in its own words, and does not ask the core's.
///
/// Order:  the one reader of World::take_changed_members().
/// Limits: O(changes) time for a look, O(members that changed) memory for each member, all of
///         them for one that was not started as one of a formed cluster.
class RecordChecker : public Checker {
 public:
  explicit RecordChecker(World& world) : Checker("records", world), tables_(world) {}

  /// Looks at what has changed in the table of the host's member. Call between two of its inputs;
  /// nothing if it is out, or nothing has changed since the last look.
  std::optional<TableChanges> look_at(HostId host);
  /// Looks at every record of the host's member, whatever it says of changes.
  void look_at_all_of(HostId host);
  /// The member goes out: it forgets the living, and may meet others in another cluster.
  void forget(HostId host);
  /// Why one record of a name may not follow another; null if it may.
  [[nodiscard]] static const char* objection(const gossip::Standing& before,
                                             const gossip::Standing& now);

 private:
  struct Seen {
    std::string name;  // empty: the slot was not in use
    gossip::Standing standing{};
  };
  struct Observer {
    std::uint32_t run = 0;
    std::uint32_t was_out_in_run = 0;
    std::uint64_t version = 0;
    /// What it began with is not in `seen` until it changes.
    const gossip::MemberTable* roster = nullptr;
    std::unordered_map<gossip::Slot, Seen> seen{};  // looked up only, never iterated
  };

  [[nodiscard]] Observer& observer_of(HostId host);
  /// What was in the slot at the last look; nothing if nothing was.
  [[nodiscard]] static std::optional<Seen> before(const Observer& observer, gossip::Slot slot);
  void look_at(HostId host, Observer& observer, gossip::Slot slot, TableChanges& changes);
  void compare(HostId host, const gossip::Standing& before, const gossip::Record& now);
  void check_incarnation(HostId host, const gossip::Record& record);

  World& tables_;  // the world, to take their changes from
  std::vector<Observer> observers_;
};

}  // namespace rollcall::sim
