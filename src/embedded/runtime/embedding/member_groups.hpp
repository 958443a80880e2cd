// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "client/election/messages.hpp"
#include "embedded/lease_server/operations.hpp"
#include "embedded/runtime/agreement/shared_group.hpp"
#include "embedded/runtime/embedding/group_listing.hpp"
#include "protocol/member/log/group_trace.hpp"
#include "protocol/member/log/lost_leases.hpp"
#include "rollcall/agent.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::runtime {

class AgreementLoop;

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

/// The groups of a member, with the functions that the daemon needs beyond the public ones. Errors
/// and threads are as for those.
class MemberGroups : public Groups {
 public:
  struct Reading {
    Consistency consistency = Consistency::local;
    Timeout timeout = default_timeout;
  };

  /// Like join(), for a client whose API token has this name.
  virtual void join_as(const std::string& token_name, const std::string& group,
                       const GroupMemberSpec& member, Timeout timeout,
                       Callback<GroupOutcome> done) = 0;
  /// Any other operation, or the error that its preparation has found.
  virtual void perform(lease_server::Prepared operation, Timeout timeout,
                       Callback<GroupOutcome> done) = 0;

  // --- reads that cost no more than their answer
  virtual void summary(const std::string& group, Reading reading, Callback<GroupSummary> done) = 0;
  /// All groups by name, without the leaders' addresses.
  virtual void summaries(Reading reading, Callback<std::vector<GroupSummary>> done) = 0;
  /// For monitoring: it may lack the last second, and does not count as a use of the member.
  virtual void totals(Reading reading, Callback<GroupTotals> done) = 0;
  /// Like get(), but readers share the result, which has only the first `members_max` members.
  virtual void share(const std::string& group, std::size_t members_max, Reading reading,
                     Callback<SharedGroup::Ptr> done) = 0;
  virtual void listing(GroupQuery query, Reading reading, Callback<GroupListing> done) = 0;
  [[nodiscard]] virtual member::LostLeases lost_leases() const = 0;

  // --- news
  /// Reports the position of an id in a group: now, and whenever that is lease_server::is_news().
  /// Its view is 0 while the member cannot tell.
  [[nodiscard]] virtual Subscription on_position(
      const std::string& group, const std::string& id,
      std::function<void(const election::Position&)> callback) = 0;
  /// Unlike on_change(), it copies no group and does not count as a use of the member.
  [[nodiscard]] virtual Subscription on_notes(
      std::function<void(const member::GroupNote&)> callback) = 0;

  /// For the services of leases and shards.
  [[nodiscard]] virtual const std::shared_ptr<AgreementLoop>& shared_loop() const = 0;
};

/// Null if agreement is off.
inline MemberGroups* groups_of(const Agent& agent) {
  return static_cast<MemberGroups*>(agent.groups());
}

}  // namespace rollcall::runtime
