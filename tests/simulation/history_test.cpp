// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Three voters and a follower, after more changes than a registry keeps.
class OldHistory : public testing::Test, public LogScript {
 protected:
  static constexpr std::size_t follower = 3;

  void SetUp() override {
    start({.begins_alone = true});
    start();
    start();
    ASSERT_TRUE(gets_voters({0, 1, 2}));
    start({.never_votes = true});
    ASSERT_TRUE(converges());
    ASSERT_TRUE(write(0, 300));
    ASSERT_TRUE(converges());
  }

  /// What a watch that resumes after view 1 is given.
  std::string resume_at(std::size_t member) {
    std::optional<bool> is_recalled;
    LogProcess& log = *world.log(member);
    log.recall("jobs", 1, 10s, [&](const auto& result) { is_recalled = result.has_value(); });
    EXPECT_TRUE(soon([&] { return is_recalled.has_value(); }));
    if (is_recalled != true) return "an error";
    const auto deltas = log.registry().deltas_since("jobs", 1, SIZE_MAX, log.recalled());
    if (!deltas) return "a reset";
    for (const auto& delta : *deltas) EXPECT_EQ(delta, *checkers.view("jobs", delta.number));
    return std::to_string(deltas->size()) + " changes";
  }
};

TEST_F(OldHistory, IsInMemoryOnlyWhileSomebodyResumes) {
  for (std::size_t member = 0; member <= follower; ++member) {
    EXPECT_LT(world.log(member)->registry().history().size(), 40U);
    EXPECT_EQ(resume_at(member), "299 changes");
    world.run_for(consensus::Timing::history_linger + 1s);
    EXPECT_TRUE(world.log(member)->recalled().empty());
  }
}

TEST_F(OldHistory, StaysWholeWhileWritesGoOn) {
  EXPECT_EQ(resume_at(follower), "299 changes");
  ASSERT_TRUE(write(follower, 100));
  EXPECT_EQ(resume_at(follower), "399 changes");
}

TEST_F(OldHistory, SurvivesACrashOfAllMembers) {
  for (std::size_t member = 0; member <= follower; ++member) world.crash(member);
  for (std::size_t member = 0; member <= follower; ++member) world.restart(member);
  ASSERT_TRUE(soon([this] { return is_ready(follower); }));
  EXPECT_EQ(resume_at(follower), "299 changes");
}

TEST_F(OldHistory, SurvivesTheReplacementOfAllVoters) {
  for (std::size_t old = 0; old < 3; ++old) {
    const std::size_t heir = start();
    ASSERT_TRUE(soon([&] { return is_ready(heir); }));
    leave(old, consensus::Departure::leave);
    ASSERT_TRUE(soon([&] { return voters().contains(heir) && !voters().contains(old); }));
    world.run_for(2s);
  }
  EXPECT_EQ(resume_at(follower), "299 changes");
}

TEST_F(OldHistory, ComesFromAnyOneVoterWhoseDiskWorks) {
  for (std::size_t sound = 0; sound < 3; ++sound) {
    for (std::size_t voter = 0; voter < 3; ++voter) world.disk(voter)->set_hanging(voter != sound);
    EXPECT_EQ(resume_at(follower), "299 changes");
    world.run_for(consensus::Timing::history_linger + 1s);
  }
}

TEST_F(OldHistory, IsNotCalledGoneWhileTheVotersAreOutOfReach) {
  world.partition({follower});
  EXPECT_EQ(resume_at(follower), "an error");
  world.mend_network();
  ASSERT_TRUE(write(follower, 1, 60s));
  EXPECT_EQ(resume_at(follower), "300 changes");
}

}  // namespace
}  // namespace rollcall::sim::agreement
