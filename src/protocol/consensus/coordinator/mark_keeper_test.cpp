// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/mark_keeper.hpp"

#include <gtest/gtest.h>

#include "protocol/consensus/coordinator/agreement_world_test.hpp"

namespace rollcall::consensus {
namespace {

using registry::MarkKind;

/// Virtual time is the wall clock too.
class MarksTest : public testing::Test {
 protected:
  MarksTest() {
    world_.lead("m00"_host);
    world_.run(1s);
  }
  ~MarksTest() override { world_.check(); }

  void join(const std::string& id, std::uint32_t limit = 1, Duration ttl = 1h) {
    world_.join_with_origin("m02"_host, {"jobs", client(id, ttl), {.limit = limit}});
    world_.run(10ms);
  }
  void leave(const std::string& id) {
    world_.leave("m02"_host, "jobs", id);
    world_.run(10ms);
  }
  void drain(const std::string& id) {
    const std::uint64_t since = world_.registry("m02"_host).find_member({"jobs", id})->since;
    const registry::Join mark = registry::mark(MarkKind::drain, {"jobs", id, since}, {});
    world_.join("m02"_host, mark.group, mark.member);
    world_.run(10ms);
  }
  /// In whole seconds; -1 if it does not hold, or the time is not known.
  [[nodiscard]] std::int64_t held(const std::string& at, const std::string& id) const {
    const registry::Group& group = *world_.registry(at).find("jobs");
    const auto since = world_.hosts.at(at).agreement->held_since(group, *group.find(id));
    if (!since) return -1;
    return (world_.now.time_since_epoch() - since->time_since_epoch()) / 1s;
  }
  [[nodiscard]] std::size_t marks(MarkKind kind) const {
    const auto* const group = world_.registry("m01"_host).find(registry::group_of_marks(kind));
    return group == nullptr ? 0 : group->size();
  }

  AgreementWorld world_;
};

TEST_F(MarksTest, CountTheTimeHeldFromTheHandOverAlsoAfterASnapshot) {
  join("a"_id);
  join("b"_id);
  world_.run(60s);
  EXPECT_EQ(held("m01"_host, "a"_id), 60);
  EXPECT_EQ(held("m01"_host, "b"_id), -1);

  world_.hosts.at("m01"_host).is_cut_off = true;
  leave("a"_id);
  EXPECT_EQ(held("m02"_host, "b"_id), 0);
  join("c"_id);
  world_.run(5s);
  world_.restore("m01"_host, "m00"_host);
  world_.reconnect("m01"_host);

  EXPECT_EQ(held("m01"_host, "b"_id), 5);
}

TEST_F(MarksTest, AreStoredByTheNextLeaderWithTheTimeOfTheHandOver) {
  for (const std::string& id : {"a"_id, "b"_id}) join(id);
  world_.run(60s);
  leave("a"_id);

  world_.lead_nobody();
  world_.run(20s);
  world_.lead("m01"_host);
  world_.run(2s);

  EXPECT_EQ(marks(MarkKind::turn), 1U);
  EXPECT_EQ(held("m02"_host, "b"_id), 22);
}

TEST_F(MarksTest, LeaveTheOtherHoldersOfASemaphoreTheirTime) {
  for (const std::string& id : {"a"_id, "b"_id, "c"_id, "d"_id}) join(id, 2);
  world_.run(60s);

  leave("a"_id);
  world_.run(3s);

  EXPECT_EQ(held("m01"_host, "b"_id), 63);
  EXPECT_EQ(held("m01"_host, "c"_id), 3);
  EXPECT_EQ(held("m01"_host, "d"_id), -1);
}

TEST_F(MarksTest, CostABusyLockNoWrites) {
  const std::size_t before = world_.proposals;
  join("worker-0");
  for (int turn = 1; turn <= 200; ++turn) {
    join("worker-" + std::to_string(turn));
    leave("worker-" + std::to_string(turn - 1));
  }

  EXPECT_EQ(world_.proposals - before, 401U);
}

TEST_F(MarksTest, GoWithTheirLeaseEvenIfTheLeaderChanges) {
  for (const std::string& id : {"a"_id, "b"_id}) join(id);
  leave("a"_id);
  drain("b"_id);
  world_.run(2s);
  ASSERT_EQ(marks(MarkKind::turn) + marks(MarkKind::drain), 2U);

  leave("b"_id);
  world_.lead("m01"_host);
  world_.run(5s);

  EXPECT_EQ(marks(MarkKind::turn) + marks(MarkKind::drain), 0U);
}

TEST_F(MarksTest, LetADrainedLeaseRunOutAndNotEndEarly) {
  join("a"_id, 1, 4s);
  drain("a"_id);
  world_.lead("m01"_host);

  for (int i = 0; i < 7; ++i) {
    const auto renewal = world_.heartbeat("m02"_host, "jobs", "a"_id);
    world_.run(500ms);
    EXPECT_EQ(world_.answer(renewal), "expiring");
    EXPECT_TRUE(world_.holds("m01"_host, "jobs", "a"_id));
  }
  world_.run(3s);

  EXPECT_FALSE(world_.holds("m01"_host, "jobs", "a"_id));
  EXPECT_EQ(marks(MarkKind::drain), 0U);
}

}  // namespace
}  // namespace rollcall::consensus
