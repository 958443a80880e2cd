// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "embedded/runtime/agreement/shared_group.hpp"
#include "protocol/member/log/group_trace.hpp"
#include "protocol/member/log/lost_leases.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::runtime {

/// A group without its members.
struct GroupSummary {
  std::string name = {};
  std::uint64_t view = 0;
  std::size_t size = 0;
  std::string leader = {};
  std::string leader_address = {};
};

/// Without the group `cluster`.
struct GroupTotals {
  std::size_t groups = 0;
  std::size_t members = 0;
};

/// Reads that cost no more than their answer. A member answers them from its registry; any other
/// implementation of Groups through get() and list(). Errors and threads are as for those.
class GroupReader {
 public:
  GroupReader(Groups& groups, Consistency consistency, Groups::Timeout timeout)
      : groups_(groups),
        consistency_(consistency),
        timeout_(timeout) {}

  void summary(const std::string& group, const Groups::Callback<GroupSummary>& done) const;
  /// All groups by name, without the leaders' addresses.
  void summaries(const Groups::Callback<std::vector<GroupSummary>>& done) const;
  /// For monitoring: it may lack the last second, and does not count as a use of the member.
  void totals(const Groups::Callback<GroupTotals>& done) const;
  void whole(const std::string& group, const Groups::Callback<SharedGroup::Ptr>& done) const;
  /// With only its first members. Another implementation of Groups gives them all.
  void first(const std::string& group, std::size_t members_max,
             const Groups::Callback<SharedGroup::Ptr>& done) const;

 private:
  Groups& groups_;
  Consistency consistency_;
  Groups::Timeout timeout_;
};

/// Does not wait. Another implementation of Groups has none.
member::LostLeases lost_leases(const Groups& groups);

/// Calls back on the agreement's thread. Unlike Groups::on_change(), it copies no group and does
/// not count as a use of the member.
[[nodiscard]] Subscription on_group_notes(Groups& groups,
                                          std::function<void(const member::GroupNote&)> callback);

}  // namespace rollcall::runtime
