// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "rollcall/groups.hpp"
#include "rollcall/shards.hpp"

/// A member's side of groups with shards, apart from the leases of their workers.
///
/// Errors:  as for Groups. not_allowed, if the group has no shards, or if `groups` is a program's
///          own implementation.
/// Threads: as for Groups.
namespace rollcall::runtime {

/// A group with shards, without its map.
struct ShardSummary {
  std::string group = {};
  std::uint64_t view = 0;
  std::uint32_t count = 0;
  std::uint32_t workers = 0;
  std::uint32_t condemned = 0;
  std::uint32_t unowned = 0;
  std::uint32_t asked = 0;
  /// The longest ShardMap::Worker::stuck_for.
  Groups::Timeout stuck_for{};
  /// Since the group was last empty.
  std::uint64_t moves = 0;
  std::uint32_t draining = 0;
};

class ShardService {
 public:
  ShardService(Groups& groups, Groups::Timeout timeout) : groups_(groups), timeout_(timeout) {}

  /// Grants that the worker does not have are skipped.
  void release(const std::string& group, const std::string& id,
               const std::vector<HeldShard>& shards, Groups::Callback<GroupOutcome> done) const;
  /// `state` is draining, or active to end a drain.
  void set_state(const LeaseHolder& worker, ShardMap::WorkerState state,
                 Groups::Callback<GroupOutcome> done) const;

  enum class IfNone : std::uint8_t { refuse, empty_map };
  void map(const std::string& group, Consistency consistency, IfNone if_none,
           Groups::Callback<ShardMap> done) const;
  /// By name. For monitoring: it may lack the last second, and does not count as a use of the
  /// member.
  void summaries(Groups::Callback<std::vector<ShardSummary>> done) const;

 private:
  Groups& groups_;
  Groups::Timeout timeout_;
};

}  // namespace rollcall::runtime
