// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Clusters that began their logs apart, and meet. run_meeting() looks at the numbers of views.
#include <gmock/gmock.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// 0 to 2 have the old log, 3 to 5 the young one; 6 cannot vote, and is not started.
class LogMeeting : public testing::Test, protected LogScript {
 protected:
  void SetUp() override {
    checkers.allow_several_logs();
    old_ = begin(100);
    young_ = begin(5);
    world.add({.can_vote = false, .has_seeds = false});
  }
  /// Three more that know of no others.
  consensus::LogId begin(int writes) {
    const std::size_t first = start({.begins_alone = true, .has_seeds = false});
    join(start({.has_seeds = false}), first);
    join(start({.has_seeds = false}), first);
    EXPECT_TRUE(soon([&] { return status(first).voters.size() == 3; }));
    EXPECT_TRUE(write(first, writes));
    return status(first).log;
  }
  void join(std::size_t member, std::size_t seed) {
    world.command(member, gossip::JoinCommand{{world.world().seed_of(WholeCluster::host(seed))}});
  }
  bool follow(const Members& members, const consensus::LogId& log, Duration limit = 10s) {
    const auto follows = [&](std::size_t member) { return status(member).log == log; };
    return soon([&] { return std::ranges::all_of(members, follows); }, limit);
  }

  consensus::LogId old_;
  consensus::LogId young_;
};

TEST_F(LogMeeting, TheLogThatCameFartherGoesOnAndTheOtherIsPutAside) {
  join(3, 0);

  ASSERT_TRUE(follow({3, 4, 5}, old_));
  for (const std::size_t member : {3U, 4U, 5U}) {
    EXPECT_THAT(world.machine(member).directory.ended,
                testing::ElementsAre(consensus::EndedLog{young_, old_}));
  }
  EXPECT_TRUE(world.log(0)->met_logs().contains(young_)) << "its numbers must not be given again";
  EXPECT_TRUE(write(5) && converges());
}

TEST_F(LogMeeting, AMemberThatWasAwayWhenItsLogEndedIsTold) {
  world.crash(4);
  join(3, 0);
  ASSERT_TRUE(follow({3, 5}, old_));
  world.run_for(60s);

  world.start(4);

  // It has saved no peers, and each of the two that knew it looks for it one second in five.
  ASSERT_TRUE(soon([this] { return world.local(4).node().members().live_count() > 1; }));
  EXPECT_TRUE(follow({4}, old_, 5s));
}

TEST_F(LogMeeting, ALogThatCannotDecideWaitsForItsVoters) {
  world.crash(4);
  world.crash(5);
  world.run_for(2s);

  join(3, 0);
  world.run_for(60s);
  EXPECT_EQ(status(3).log, young_) << "two of three may have answered more than it knows";
  EXPECT_THAT(to_text(status(3).trouble), testing::HasSubstr("'rollcall recover'"));
  EXPECT_EQ(to_text(status(0).trouble), "");
  EXPECT_TRUE(world.log(0)->met_logs().contains(young_));

  world.start(4);
  EXPECT_TRUE(follow({3, 4}, old_));
  world.start(5);
  EXPECT_TRUE(follow({5}, old_));
}

TEST_F(LogMeeting, WhoFollowsWithoutAVoteGoesWithTheOthers) {
  world.start(6);
  join(6, 3);
  ASSERT_TRUE(follow({6}, young_));

  // It hears nothing of the end, and finds all others gone.
  world.partition({6});
  join(3, 0);
  ASSERT_TRUE(follow({3, 4, 5}, old_));
  world.mend_network();

  EXPECT_TRUE(follow({6}, old_, 60s));
}

TEST_F(LogMeeting, WhoLeavesALogThatGoesOnDoesNotSpeakOfItsEnd) {
  world.start(6);
  join(6, 0);
  ASSERT_TRUE(follow({6}, old_));
  world.partition({0, 1, 2});
  world.run_for(10s);
  join(6, 3);
  ASSERT_TRUE(follow({6}, young_, 60s));

  world.mend_network();

  EXPECT_TRUE(follow({0, 1, 2, 3, 4, 5, 6}, old_, 60s));
}

TEST_F(LogMeeting, OfThreeLogsOneGoesOn) {
  begin(20);

  join(3, 0);
  join(7, 3);

  EXPECT_TRUE(follow({0, 1, 2, 3, 4, 5, 7, 8, 9}, old_, 60s));
  EXPECT_TRUE(write(9));
}

TEST_F(LogMeeting, ALeaderThatIsCutOffWhileItsLogEndsComesAfterTheOthers) {
  join(3, 0);
  // It has said that its log ends, or is about to.
  world.run_for(150ms);

  world.partition({3});
  EXPECT_TRUE(follow({4, 5}, old_, 30s));
  world.mend_network();
  EXPECT_TRUE(follow({3}, old_, 30s));
}

TEST_F(LogMeeting, HoldersInTheLogThatGoesOnKeepTheirTokens) {
  const auto jobs = [this] { return world.log(0)->registry().find("jobs"); };
  const registry::Member holder = *jobs()->leader();
  join(3, 0);
  ASSERT_TRUE(follow({3, 4, 5}, old_) && converges());
  EXPECT_EQ(jobs()->cause(), registry::Cause::renumbered);
  EXPECT_EQ(*jobs()->leader(), holder);
}

}  // namespace
}  // namespace rollcall::sim::agreement
