// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Members that an autoscaler starts and stops, and the votes that they may take.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Three servers in one zone. The parameter is the seed.
class Scaling : public testing::TestWithParam<std::uint64_t>, public LogScript {
 protected:
  Scaling() : LogScript({.seed = GetParam(), .voter_replace_after = 30s, .voter_age_min = 1min}) {}

  void SetUp() override {
    start({.begins_alone = true, .zone = "eu-central-1a"});
    add(2, {.zone = "eu-central-1a"});
    ASSERT_TRUE(gets_voters({0, 1, 2}));
    ASSERT_TRUE(write(0, 60));
  }

  void add(int count, const MachineOptions& options = {}) {
    for (; count > 0; --count) start(options);
    world.run_for(8s);
  }
  /// SIGTERM to all of them at once; the time until the last has ended.
  Duration stop(const Members& members) {
    const Instant began = world.now();
    for (const std::size_t one : members) world.leave(one);
    EXPECT_TRUE(soon([&] {
      return std::ranges::none_of(members, [&](std::size_t one) { return world.is_running(one); });
    }));
    return world.now() - began;
  }
};

TEST_P(Scaling, AllVotersStopAtOnceAndWritesGoOn) {
  add(4);
  const Duration stopping = stop({0, 1, 2});
  EXPECT_TRUE(write(6, 1, 3s - stopping));
}

TEST_P(Scaling, TwoVotersAndASpareStopAtOnceAndWritesGoOn) {
  add(4);
  const Duration stopping = stop({GetParam() % 3, (GetParam() + 1) % 3, 3 + GetParam() % 3});
  EXPECT_TRUE(write(6, 1, 3s - stopping));
}

TEST_P(Scaling, VotersStopOneSoonAfterAnotherAndWritesGoOn) {
  add(4);
  for (const std::size_t one : {2U, 1U, 0U}) {
    world.leave(one);
    world.run_for(60ms * static_cast<int>(GetParam() * GetParam()));
  }
  world.run_for(4s);
  EXPECT_TRUE(write(6, 1, 1s));
}

TEST_P(Scaling, OneVoterThatStopsKeepsItsVote) {
  add(4);
  EXPECT_LT(stop({GetParam() % 3}), 500ms);
  world.run_for(10s);
  EXPECT_EQ(voters(), (Members{0, 1, 2}));
}

TEST_P(Scaling, AWholeClusterStopsQuicklyAndComesBack) {
  add(4);
  EXPECT_LT(stop({0, 1, 2, 3, 4, 5, 6}), 2500ms);  // a last goodbye may wait for leave-timeout
  world.heal();
  EXPECT_TRUE(write(6));
}

TEST_P(Scaling, VotersThatStopDoNotLeaveTheLogToMembersWithoutADisk) {
  add(3, {.has_directory = false});
  stop({0, 1, 2});
  stop({3, 4, 5});
  world.heal();
  EXPECT_TRUE(write(5));
}

TEST_P(Scaling, NewcomersInOtherZonesVoteOnlyAfterTheMinimumAge) {
  add(1, {.zone = "eu-central-1b"});
  add(1, {.zone = "eu-central-1c"});
  world.run_for(40s);
  EXPECT_EQ(voters(), (Members{0, 1, 2}));
  world.run_for(20s);
  EXPECT_THAT(voters(), testing::IsSupersetOf({3U, 4U}));
}

TEST_P(Scaling, AMemberThatNeverVotesWritesButTakesNoVacantSeat) {
  add(1, {.never_votes = true, .zone = "eu-central-1b"});
  EXPECT_TRUE(is_ready(3));
  world.crash(2);
  world.run_for(70s);
  EXPECT_EQ(voters(), (Members{0, 1, 2}));
  EXPECT_TRUE(write(3));
}

TEST_P(Scaling, PreferredMembersTakeAllSeatsAndKeepThem) {
  add(4, {.is_preferred = true, .zone = "eu-central-1a"});
  const std::uint64_t term = status(0).term;
  add(1, {.zone = "eu-central-1b"});
  world.run_for(70s);
  EXPECT_THAT(voters(), testing::AllOf(testing::SizeIs(3), testing::IsSubsetOf({3U, 4U, 5U, 6U})));
  EXPECT_EQ(status(0).term, term);
}

TEST(OnlyVoter, KeepsTheLogOnItsDiskWhenItStopsBesideAMemberWithoutOne) {
  LogScript script;
  script.start({.begins_alone = true});
  script.start({.has_directory = false});
  script.world.run_for(5s);
  ASSERT_TRUE(script.write(1));

  script.leave(0);
  script.world.crash(1);
  script.world.heal();

  EXPECT_TRUE(script.write(1));
  EXPECT_EQ(script.checkers.text(), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Scaling, testing::Values(1, 2, 3, 4));

}  // namespace
}  // namespace rollcall::sim::agreement
