// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "embedded/runtime/agreement/agreement_loop.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"
#include "rollcall/candidate.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall::runtime {

/// Implements Groups on an agreement loop.
///
/// Invalid requests are refused before anything is proposed. Large answers are assembled in slices,
/// so that reading a group of a hundred thousand members does not block other callers.
///
/// Threads: any. The loop must live as long as this; callbacks need only the loop.
class GroupsImpl final : public MemberGroups {
 public:
  /// For a cluster of N members, at most this many / N views are returned at once, the latest ones.
  static constexpr std::size_t view_members_max = 262'144;

  /// `may_wait` tells whether the caller's thread may wait for an answer.
  GroupsImpl(std::shared_ptr<AgreementLoop> loop, std::function<bool()> may_wait)
      : loop_(std::move(loop)),
        may_wait_(std::move(may_wait)) {}

  void join(const std::string& group, const GroupMemberSpec& member, Timeout timeout,
            Callback<GroupOutcome> done) override;
  void leave(const std::string& group, const std::string& id, Timeout timeout,
             Callback<GroupOutcome> done) override;
  void remove(const std::string& group, const std::string& id, Timeout timeout,
              Callback<GroupOutcome> done) override;
  void remove_now(const std::string& group, const std::string& id, Timeout timeout,
                  Callback<GroupOutcome> done) override;
  void heartbeat(const std::string& group, const std::string& id, Timeout timeout,
                 Callback<void> done) override;
  void renew(const LeaseHolder& holder, Timeout timeout, Callback<GroupOutcome> done) override;
  void release(const LeaseHolder& holder, ReleaseCause cause, Timeout timeout,
               Callback<GroupOutcome> done) override;
  void set_leader(const std::string& name, Timeout timeout, Callback<void> done) override;
  void bootstrap(Timeout timeout, Callback<void> done) override;
  void set_voters(std::size_t voters, Timeout timeout, Callback<void> done) override;
  void backup(Timeout timeout, Callback<std::string> done) override;
  void backup_local(Callback<std::string> done) override;
  void list(Consistency consistency, Timeout timeout, Callback<std::vector<View>> done) override;
  void get(const std::string& group, Consistency consistency, Timeout timeout,
           Callback<Group> done) override;
  void views(std::uint64_t since, Callback<std::vector<View>> done) override;
  void changes(const std::string& group, std::uint64_t after,
               Callback<std::vector<std::shared_ptr<const ViewChange>>> done) override;
  [[nodiscard]] std::expected<ClusterLeader, Error> leader() const override;
  [[nodiscard]] AgreementStatus status() const override;
  [[nodiscard]] Subscription on_change(OnChange callback) override;
  [[nodiscard]] Subscription on_change_of(const std::string& group, OnChange callback) override;
  [[nodiscard]] Subscription on_leader(OnLeader callback) override;

  void join_as(const std::string& token_name, const std::string& group,
               const GroupMemberSpec& member, Timeout timeout,
               Callback<GroupOutcome> done) override;
  void perform(lease_server::Prepared operation, Timeout timeout,
               Callback<GroupOutcome> done) override;
  // group_reads.cpp
  void summary(const std::string& group, Reading reading, Callback<GroupSummary> done) override;
  void summaries(Reading reading, Callback<std::vector<GroupSummary>> done) override;
  void totals(Reading reading, Callback<GroupTotals> done) override;
  void share(const std::string& group, std::size_t members_max, Reading reading,
             Callback<SharedGroup::Ptr> done) override;
  [[nodiscard]] member::LostLeases lost_leases() const override;
  [[nodiscard]] Subscription on_position(
      const std::string& group, const std::string& id,
      std::function<void(const election::Position&)> callback) override;
  [[nodiscard]] Subscription on_notes(
      std::function<void(const member::GroupNote&)> callback) override;
  // group_listing.cpp
  void listing(GroupQuery query, Reading reading, Callback<GroupListing> done) override;

  using Groups::get;
  using Groups::heartbeat;
  using Groups::join;
  using Groups::leave;

  [[nodiscard]] const std::shared_ptr<AgreementLoop>& shared_loop() const override { return loop_; }
  [[nodiscard]] bool may_wait() const { return may_wait_(); }

  /// Drives this member's candidates. The first call starts it, and throws if it cannot.
  std::expected<std::shared_ptr<lease::Scheduler>, Error> scheduler();

 private:
  std::shared_ptr<AgreementLoop> loop_;
  std::function<bool()> may_wait_;
  io::ForkMark fork_;
  std::mutex scheduler_mutex_;
  std::shared_ptr<lease::Scheduler> scheduler_;
};

}  // namespace rollcall::runtime
