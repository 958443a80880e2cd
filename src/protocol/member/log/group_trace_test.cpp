// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/group_trace.hpp"

#include <gtest/gtest.h>

#include "base/samples.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::member {
namespace {

class GroupTraceTest : public testing::Test {
 protected:
  void apply(registry::Action action) {
    const ByteVector bytes = registry::encode(registry::Command{.action = std::move(action)});
    const auto applied = registry_.apply({.term = 1, .index = ++index_, .command = bytes});
    ASSERT_TRUE(applied.has_value());
    for (const registry::ViewDelta& delta : applied->changes) {
      if (auto note = trace_.on_change(delta, registry_.find(delta.group), now_)) {
        notes_.push_back(*note);
      }
    }
    for (const registry::Condemnation& one : applied->condemned) {
      notes_.push_back(trace_.on_condemned(one, now_).value());
    }
  }
  void join(const std::string& group, std::size_t client) {
    apply(registry::Join{group, {.id = sample::client_id(client)}});
  }
  void leave(const std::string& group, std::size_t client) {
    apply(registry::Leave{group, sample::client_id(client), {}});
  }
  void evict(const std::string& group, std::size_t client, registry::Cause cause) {
    const std::string id = sample::client_id(client);
    apply(registry::Evict{cause, {{group, id, registry_.find(group)->find(id)->granted}}});
  }

  std::string job_ = "nightly-billing-export";
  registry::Registry registry_{LifeId{7, 7}};
  std::uint64_t index_ = 0;
  GroupTrace trace_;
  Instant now_;
  std::vector<GroupNote> notes_;
};

TEST_F(GroupTraceTest, NotesLeadersAndRemovalsButNotWaiters) {
  for (std::size_t client = 1; client <= 4; ++client) join(job_, client);
  leave(job_, 4);
  evict(job_, 3, registry::Cause::check_failed);
  leave(job_, 1);

  ASSERT_EQ(notes_.size(), 3U);
  EXPECT_EQ(notes_[0].leader, sample::client_id(1));
  EXPECT_EQ(notes_[1].kind, GroupNote::Kind::removal);
  EXPECT_EQ(notes_[1].cause, "check-failed");
  EXPECT_EQ(notes_[2].kind, GroupNote::Kind::leader);
  EXPECT_EQ(notes_[2].left, sample::client_id(1));
  EXPECT_EQ(notes_[2].leader, sample::client_id(2));
}

TEST_F(GroupTraceTest, NotesEachCondemnationOnceWithItsCause) {
  constexpr std::chrono::seconds time(10);
  for (std::size_t client = 1; client <= 3; ++client) {
    apply(registry::Join{job_,
                         {.id = sample::client_id(client), .ttl = time},
                         {.shards = 4, .hand_over_time = time}});
  }
  apply(registry::Rebalance{job_});
  notes_.clear();

  for (int repeat = 0; repeat < 2; ++repeat) {
    apply(registry::SetWorker{{job_, sample::client_id(1)}, registry::WorkerState::condemned});
    evict(job_, 2, registry::Cause::removed);
    leave(job_, 3);
  }

  ASSERT_EQ(notes_.size(), 3U);
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(notes_[i].kind, GroupNote::Kind::condemnation);
    EXPECT_EQ(notes_[i].worker, sample::client_id(i + 1));
    EXPECT_EQ(notes_[i].view, 5 + i);
    EXPECT_EQ(notes_[i].cause, i == 0 ? "stuck" : "removed");
  }
}

TEST_F(GroupTraceTest, NotesOnlyTheRemovalsOfABusyLockUntilItIsCalm) {
  for (int turn = 0; turn < 1000; ++turn) {
    now_ += std::chrono::seconds(30);
    join(job_, 1);
    leave(job_, 1);
  }
  ASSERT_EQ(notes_.size(), GroupTrace::busy_changes);
  EXPECT_TRUE(notes_.back().is_busy);

  join(job_, 1);
  evict(job_, 1, registry::Cause::expired);
  EXPECT_EQ(notes_.back().cause, "expired");

  now_ += GroupTrace::calm_time;
  join(job_, 2);
  EXPECT_EQ(notes_.back().leader, sample::client_id(2));
}

TEST_F(GroupTraceTest, NotesAnElectionInAFloodOfLockNames) {
  for (int order = 0; order < 2000; ++order) {
    join("orders/" + std::to_string(order), 1);
    leave("orders/" + std::to_string(order), 1);
  }
  join(job_, 1);
  join(job_, 2);
  leave(job_, 1);

  ASSERT_EQ(notes_.size(), 22U);
  EXPECT_EQ(notes_[20].leader, sample::client_id(1));
  EXPECT_EQ(notes_[20].omitted, 3980U);
  EXPECT_EQ(notes_[21].group, job_);
  EXPECT_EQ(notes_[21].leader, sample::client_id(2));
}

TEST_F(GroupTraceTest, CountsTheLossesThatItOmitsInAFlood) {
  const registry::Loss loss{
      .group = job_, .member = registry::Record(registry::MemberSpec{.id = sample::client_id(1)})};
  int noted = 0;
  for (int i = 0; i < 5000; ++i) noted += trace_.on_loss(loss, registry_.cluster(), now_) ? 1 : 0;

  const auto later = trace_.on_loss(loss, registry_.cluster(), now_ + std::chrono::seconds(1));

  EXPECT_EQ(noted, 1000);
  EXPECT_EQ(later.value_or(GroupNote()).omitted, 4000U);
}

}  // namespace
}  // namespace rollcall::member
