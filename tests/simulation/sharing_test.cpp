// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "protocol/consensus/coordinator/shard_keeper.hpp"
#include "sharing_swarm_test.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class Sharing : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Sharing, KeepsOneOwnerForEachShardAndTheLimitOfASemaphore) {
  EXPECT_EQ(run_sharing_swarm(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Sharing, testing::ValuesIn(seeds(100)), seed_name);

/// With the default times. Most of these are faults that users of other systems have reported.
class ShardsTest : public testing::Test {
 protected:
  using Program = ShardPool::Program;

  void TearDown() override { EXPECT_EQ(pool_->objection, ""); }

  void start(std::size_t workers, std::uint32_t shards = 64, std::uint64_t seed = 1) {
    pool_.emplace(
        ShardPool::Options{.seed = seed,
                           .terms = {.shards = shards, .hand_over_time = 30s, .balance_after = 10s},
                           .agents_each = ShardPool::voter_count,
                           .tick = 10ms});
    for (std::size_t number = 0; number < workers; ++number) pool_->start_worker();
    ASSERT_TRUE(balances(12s));
    pool_->moves = 0;
    pool_->longest_gap = {};
  }
  bool balances(Duration limit) {
    return pool_->run_until([this] { return pool_->is_balanced(); }, limit);
  }
  Program& worker(std::size_t number) { return pool_->programs[number]; }
  bool is_asked(const Program& program) {
    return pool_->run_until([&program] { return !program.saving.empty(); }, 11s);
  }
  void crash_in_a_loop(Duration time, bool has_witness) {
    for (const Instant end = pool_->now() + time; pool_->now() < end;) {
      Program& crashing = pool_->start_worker();
      pool_->run_for(6s);
      pool_->kill(crashing, has_witness);
      pool_->run_for(100ms);
    }
  }
  WholeCluster& world() { return pool_->script.world; }

  std::optional<ShardPool> pool_;
};

TEST_F(ShardsTest, AreSharedEvenlySoonAfterTheFirstWorkerGotAll) {
  start(7, 256);

  for (const Program& one : pool_->programs)
    EXPECT_NEAR(static_cast<double>(one.believed.size()), 36.5, 0.5);
}

TEST_F(ShardsTest, WriteNothingAtRest) {
  start(4);
  for (int contender = 0; contender < 4; ++contender) pool_->start_contender();
  pool_->run_for(1s);
  const std::uint64_t commit = pool_->script.status(0).commit;

  pool_->run_for(1min);

  EXPECT_EQ(pool_->script.status(0).commit, commit);
  EXPECT_EQ(pool_->holders, 2U);
}

TEST_F(ShardsTest, MoveOnceAndQuicklyWhenAllWorkersAreReplaced) {
  start(8, 128);

  for (std::size_t old = 0; old < 8; ++old) {
    pool_->start_worker();
    pool_->run_for(1s);
    pool_->stop(worker(old));
    pool_->run_for(100ms);
  }
  pool_->run_for(11s);

  EXPECT_TRUE(pool_->is_balanced());
  EXPECT_EQ(pool_->moves, 128U);
  EXPECT_LE(pool_->longest_gap, 50ms);
}

TEST_F(ShardsTest, OfAKilledWorkerMoveAtOnceAndNoOthersDo) {
  start(4);

  pool_->kill(worker(1), /*has_witness=*/true);

  EXPECT_TRUE(balances(50ms));
  pool_->run_for(11s);
  EXPECT_EQ(pool_->moves, 16U);
}

TEST_F(ShardsTest, OfAnOwnerThatDiesWhileItIsAskedMoveWithItsLease) {
  start(1);
  worker(0).never_releases = true;
  pool_->start_worker();
  ASSERT_TRUE(is_asked(worker(0)));

  pool_->kill(worker(0), /*has_witness=*/false);

  EXPECT_TRUE(balances(lease_time + 200ms));
  const registry::Group& group = *world().log(0)->registry().find(ShardPool::shard_group);
  EXPECT_EQ(group.size(), 1U);
}

TEST_F(ShardsTest, DoNotMoveWhenAHandOverTimesOutButWhenTheLeaseEnds) {
  start(1);
  worker(0).never_releases = true;
  const Program& next = pool_->start_worker();
  ASSERT_TRUE(is_asked(worker(0)));

  pool_->run_for(34s);
  EXPECT_EQ(worker(0).believed.size(), 64U) << "it is condemned, but may still save its work";
  ASSERT_TRUE(pool_->run_until([this] { return worker(0).believed.empty(); }, 6s));
  EXPECT_EQ(next.believed.size(), 0U);

  EXPECT_TRUE(pool_->run_until([&next] { return next.believed.size() == 64; }, 3s));
}

TEST_F(ShardsTest, AreHandedOverByTheOthersWhileOneWorkerIsStuck) {
  start(3, 60);
  worker(0).never_releases = true;
  const Program& next = pool_->start_worker();

  pool_->run_for(12s);

  EXPECT_EQ(next.believed.size(), 10U);
  EXPECT_EQ(worker(0).believed.size(), 20U);
}

TEST_F(ShardsTest, CanBeReleasedLateAndThroughLostAnswers) {
  start(1);
  worker(0).never_releases = true;
  pool_->start_worker();
  ASSERT_TRUE(is_asked(worker(0)));
  const std::uint64_t incarnation = worker(0).client.election().incarnation();
  pool_->run_for(25s);

  worker(0).client.faults().mishap_chance = 1;
  worker(0).never_releases = false;
  pool_->run_for(100ms);
  worker(0).client.faults() = {};

  EXPECT_TRUE(balances(5s));
  pool_->run_for(20s);
  EXPECT_EQ(worker(0).client.election().incarnation(), incarnation);
  EXPECT_EQ(pool_->moves, 32U);
}

TEST_F(ShardsTest, StayWithASlowWorkerThatKeepsReleasing) {
  start(2, 8);
  worker(0).never_releases = true;
  worker(0).client.ledger().drain();
  ASSERT_TRUE(is_asked(worker(0)));

  for (const auto& [due, asked] : std::exchange(worker(0).saving, {})) {
    pool_->run_for(20s);
    EXPECT_TRUE(worker(0).client.ledger().release(asked.shard, 0, pool_->now()));
  }

  EXPECT_TRUE(pool_->run_until([this] { return worker(1).believed.size() == 8; }, 50ms));
}

TEST_F(ShardsTest, AreHandedOverWheneverTheLeaderOfTheLogIsKilled) {
  for (std::uint64_t step = 0; step < 8; ++step) {
    start(1, 20, step + 1);
    pool_->start_worker();
    pool_->run_for(9980ms + step * 20ms);

    world().crash(*world().leader());

    EXPECT_TRUE(balances(15s)) << step;
    EXPECT_EQ(pool_->moves, 10U) << step;
    EXPECT_EQ(pool_->objection, "") << step;
  }
}

TEST_F(ShardsTest, AreReportedLostBeforeAWorkerThatIsCutOffIsReplaced) {
  start(2);
  for (std::size_t agent = 0; agent < ShardPool::voter_count; ++agent) {
    worker(0).client.faults().refusals[agent] = ErrorCode::unreachable;
  }

  ASSERT_TRUE(pool_->run_until([this] { return worker(0).believed.empty(); }, lease_time));

  EXPECT_EQ(worker(1).believed.size(), 32U);
  EXPECT_TRUE(pool_->run_until([this] { return worker(1).believed.size() == 64; }, 1s));
}

TEST_F(ShardsTest, AreBalancedAlthoughWorkersKeepComing) {
  start(1, 8);
  const Instant begun = pool_->now();

  while (pool_->moves == 0 && pool_->now() - begun < 6min) {
    pool_->start_worker();
    pool_->run_for(9s);
  }

  EXPECT_NEAR(to_seconds(pool_->now() - begun),
              to_seconds(consensus::ShardKeeper::balance_delay_max), 10);
}

TEST_F(ShardsTest, AreBalancedAmongThoseThatStayWhileOneWorkerCrashesInALoop) {
  start(1, 60);
  crash_in_a_loop(12s, /*has_witness=*/true);
  const Program& second = pool_->start_worker();
  const Program& third = pool_->start_worker();

  crash_in_a_loop(30s, /*has_witness=*/true);
  EXPECT_EQ(second.believed.size(), 20U);
  EXPECT_EQ(third.believed.size(), 20U);

  pool_->moves = 0;
  crash_in_a_loop(1min, /*has_witness=*/true);
  EXPECT_EQ(pool_->moves, 0U);
}

TEST_F(ShardsTest, AreNotGivenEarlyToTheDeadEntriesOfAWorkerThatCrashesInALoop) {
  start(1, 60);
  pool_->start_worker();

  crash_in_a_loop(1min, /*has_witness=*/false);

  EXPECT_EQ(worker(0).believed.size(), 60U);
}

TEST_F(ShardsTest, MoveOnceInASlowRollingUpdateBesideAWorkerThatCrashes) {
  start(8, 128);

  for (std::size_t old = 0; old < 8; ++old) {
    pool_->start_worker();
    Program& crashing = pool_->start_worker();
    pool_->run_for(1s);
    pool_->kill(crashing, /*has_witness=*/true);
    pool_->run_for(7s);
    pool_->stop(worker(old));
    pool_->run_for(100ms);
  }
  pool_->run_for(11s);

  EXPECT_TRUE(pool_->is_balanced());
  EXPECT_EQ(pool_->moves, 128U);
}

}  // namespace
}  // namespace rollcall::sim::agreement
