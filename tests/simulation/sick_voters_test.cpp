// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "sick_voters_test.hpp"

#include <gmock/gmock.h>

#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class SickVoter : public testing::TestWithParam<std::uint64_t> {};

TEST_P(SickVoter, SlowDisksEverywhereCostNoElectionAndDelayNoRenewal) {
  for (const auto delay : {700ms, 1200ms, 3000ms}) {
    EXPECT_EQ(slow_down_all_disks(GetParam(), delay), "") << delay.count();
  }
}

TEST_P(SickVoter, SlowDisksEverywhereStillElectALeader) {
  for (const auto delay : {700ms, 3000ms}) {
    SickVoters script(GetParam());
    const std::size_t first = script.leader();
    for (const std::size_t member : script.voters()) script.world.disk(member)->set_delay(delay);

    script.world.crash(first);

    EXPECT_TRUE(script.renews((first + 1) % 3, 3 * delay + 1s)) << delay.count();
  }
}

TEST_P(SickVoter, ALeaderWhoseDiskAloneIsSlowIsReplacedWithinASecond) {
  SickVoters script(GetParam());
  const std::size_t slow = script.leader();
  script.world.disk(slow)->set_delay(1200ms);

  ASSERT_TRUE(script.write(slow, 1, 1s));

  EXPECT_TRUE(script.write(slow, 20, 500ms));
  EXPECT_NE(script.leader(), slow);
}

TEST_P(SickVoter, ALeaderWhoseDiskHangsYieldsToAMajorityThatItReachesOnlyInPart) {
  SickVoters script(GetParam());
  const std::size_t sick = script.leader();
  script.world.cut(sick, (sick + 1) % 3);
  script.world.disk(sick)->set_hanging(true);

  EXPECT_TRUE(script.write((sick + 2) % 3, 1, 4s));
}

TEST_P(SickVoter, ThatCannotStoreFollowsFromMemory) {
  EXPECT_EQ(break_each_disk(GetParam(), &VirtualDisk::set_full), "");
  EXPECT_EQ(break_each_disk(GetParam(), &VirtualDisk::set_hanging), "");
}

TEST_P(SickVoter, ThatCannotStoreASnapshotFollowsFromMemory) {
  SickVoters script(GetParam());
  const std::size_t sick = (script.leader() + 1) % 3;
  script.world.crash(sick);
  ASSERT_TRUE(script.write(script.leader(), 100));

  script.world.start(sick);
  script.world.disk(sick)->set_full(true);

  EXPECT_TRUE(script.write(sick, 1, 4s));
}

TEST(SlowVoter, StillCompactsItsLogWhileItFollowsFromMemory) {
  SickVoters script(1);
  const std::size_t slow = (script.leader() + 1) % 3;
  script.world.disk(slow)->set_delay(400ms);

  for (int i = 0; i < 1000; ++i) {
    ASSERT_TRUE(script.write(script.leader()));
    script.world.run_for(150ms);
    ASSERT_LT(script.status(slow).stale_for, 3s);
  }

  EXPECT_GT(raft::number(script.core(slow).first()), 100U);
}

TEST_P(SickVoter, ThatCannotApplyPassesTheLongestLogOnAndHandsOver) {
  EXPECT_EQ(leave_the_longest_log_to(GetParam(), Defect::unreadable_log), "");
}

TEST_P(SickVoter, ThatCannotApplyGetsNoVoteAndNoHandOver) {
  SickVoters script(GetParam());
  const std::size_t unfit = (script.leader() + 1) % 3;
  script.world.restart(unfit, Defect::unreadable_log);

  for (int round = 0; round < 6; ++round) {
    script.world.run_for(3s);
    const std::size_t former = script.leader();
    round % 2 == 0 ? script.leave(former) : script.world.crash(former);
    ASSERT_TRUE(script.renews(3 - unfit - former, 1s)) << round;
    script.world.start(former);
  }

  EXPECT_EQ(script.core(unfit).counters().elections_won, 0U);
}

TEST_P(SickVoter, ThatCannotApplyIsNamedAndReplacedAndNotPromotedUntilItIsRepaired) {
  SickVoters script(GetParam());
  script.world.restart(2, Defect::unreadable_log);
  script.world.run_for(3s);
  EXPECT_THAT(script.status(1).cannot_apply, testing::ElementsAre(script.world.name(2)));
  EXPECT_THAT(to_text(script.status(script.leader()).voters_lack),
              testing::HasSubstr("cannot apply"));

  script.start();
  ASSERT_TRUE(script.gets_voters({0, 1, 3}, 3s));
  script.world.crash(3);
  EXPECT_FALSE(script.soon([&] { return script.voters().contains(2); }, 40s));

  script.world.restart(2, Defect::none);
  EXPECT_TRUE(script.gets_voters({0, 1, 2}, 3s));
  EXPECT_THAT(script.status(1).cannot_apply, testing::IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Seeds, SickVoter, testing::ValuesIn(seeds(3)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
