// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "embedded/runtime/embedding/member_groups.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/shards.hpp"

/// Reads the shard maps of a member.
///
/// Errors:  as for Groups. not_allowed, if the group has no shards.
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
  ShardService(const MemberGroups& groups, Groups::Timeout timeout)
      : groups_(groups),
        timeout_(timeout) {}

  enum class IfNone : std::uint8_t { refuse, empty_map };
  void map(const std::string& group, Consistency consistency, IfNone if_none,
           Groups::Callback<ShardMap> done) const;
  /// By name. For monitoring: it may lack the last second, and does not count as a use of the
  /// member.
  void summaries(Groups::Callback<std::vector<ShardSummary>> done) const;

 private:
  const MemberGroups& groups_;
  Groups::Timeout timeout_;
};

}  // namespace rollcall::runtime
