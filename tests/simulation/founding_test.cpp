// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// A cluster is founded once, whatever happens to the disks of its first machines.
#include <gmock/gmock.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

using consensus::Founding;

/// All machines have the same command line, with the first three as seeds.
class Founders : public testing::TestWithParam<std::uint64_t>, protected LogScript {
 protected:
  Founders() : LogScript({.seed = GetParam()}) {}

  void start_all(std::size_t count, std::uint16_t expects = 0) {
    for (std::size_t member = 0; member < count; ++member) {
      world.add({.begin_silence = 3s,
                 .waits_for_seeds = true,
                 .bootstrap_expect = expects,
                 .has_seeds = false,
                 .seeds = {0, 1, 2}});
    }
    for (std::size_t member = 0; member < count; ++member) world.start(member);
  }
  [[nodiscard]] Founding step_of(std::size_t member) const {
    return world.log(member)->replica().founding();
  }
  Founding found_at(std::size_t member) {
    world.log(member)->found(10s);
    soon([&] { return is_over(step_of(member)); }, 10s);
    return step_of(member);
  }
  /// They hand their votes over, and stay away for a while.
  void stop_seeds() {
    ASSERT_TRUE(converges() && write(3, 40));
    log_ = status(3).log;
    for (const std::size_t seed : seeds_) leave(seed);
    ASSERT_TRUE(gets_voters({3, 4, 5}));
    world.run_for(5s + 130ms * GetParam());
  }
  void reimage_seeds() {
    for (const std::size_t seed : seeds_) world.restart(seed, Directory::lost);
  }
  void expect_the_first_log() {
    EXPECT_TRUE(converges());
    for (const std::size_t seed : seeds_) {
      EXPECT_EQ(status(seed).log, log_);
      EXPECT_TRUE(soon([&] { return is_ready(seed); })) << world.why_not_ready(seed);
    }
  }

  const Members seeds_ = {0, 1, 2};
  consensus::LogId log_;
};

TEST_P(Founders, WaitAndSaySoUntilOneIsAsked) {
  start_all(3);
  world.run_for(15s);
  EXPECT_EQ(status(0).trouble.kind, consensus::Reason::Kind::no_founder);
  EXPECT_THAT(world.log(0)->warnings(),
              testing::ElementsAre(testing::HasSubstr("run 'rollcall bootstrap' once")));

  EXPECT_EQ(found_at(1), Founding::founded);
  EXPECT_EQ(voters(), seeds_);
  EXPECT_EQ(found_at(2), Founding::log_known);
}

TEST_P(Founders, CreateOneLogWhenAllAreAskedAtOnce) {
  start_all(3);
  if (GetParam() % 2 == 0) world.run_for(5s);
  for (const std::size_t seed : seeds_) world.log(seed)->found(30s);
  world.run_for(10s);
  EXPECT_THAT(
      (std::vector{step_of(0), step_of(1), step_of(2)}),
      testing::UnorderedElementsAre(Founding::founded, Founding::log_known, Founding::log_known));
}

TEST_P(Founders, ForgetARequestThatHasRunOut) {
  start_all(3);
  world.partition({0});
  EXPECT_FALSE(is_over(found_at(0)));
  world.run_for(100ms);
  world.mend_network();
  world.run_for(30s);
  EXPECT_EQ(step_of(0), Founding::asking);
  EXPECT_TRUE(status(0).log.is_nobody());
}

TEST_P(Founders, WaitForSeedsThatAreOnlyStopped) {
  start_all(3);
  ASSERT_EQ(found_at(0), Founding::founded);
  for (const std::size_t seed : seeds_) world.crash(seed);
  world.restart(0, Directory::lost);
  EXPECT_EQ(found_at(0), Founding::seeds_silent);
  world.start(1);
  EXPECT_EQ(found_at(0), Founding::log_known);
}

TEST_P(Founders, WaitForTheirOnlySeedUnlessTheyAreThatSeed) {
  for (int member = 0; member < 2; ++member) {
    world.add({.begin_silence = 3s, .waits_for_seeds = true, .has_seeds = false, .seeds = {0}});
  }
  world.start(0);
  ASSERT_EQ(found_at(0), Founding::founded);
  world.crash(0);

  world.start(1);

  EXPECT_EQ(found_at(1), Founding::seeds_silent);
}

TEST_P(Founders, RefuseBesideARunningClusterThatTheyHaveForgotten) {
  start_all(6);
  ASSERT_EQ(found_at(0), Founding::founded);
  stop_seeds();
  reimage_seeds();
  EXPECT_EQ(found_at(0), Founding::log_known);
  expect_the_first_log();
}

TEST_P(Founders, AreFoundBeforeBootstrapExpectFoundsAgain) {
  start_all(6, 3);
  stop_seeds();
  reimage_seeds();
  expect_the_first_log();
  for (const std::size_t seed : seeds_) EXPECT_TRUE(world.machine(seed).directory.ended.empty());
}

TEST_P(Founders, StayApartAfterFoundingAgainBehindAPartition) {
  checkers.allow_several_logs();
  start_all(6, 3);
  stop_seeds();
  world.partition(seeds_);
  reimage_seeds();
  ASSERT_TRUE(soon([&] { return status(0).voters.size() == 3; }) && write(0));
  const consensus::LogId second = status(0).log;
  world.mend_network();
  world.run_for(30s);

  EXPECT_EQ(status(0).log, second);
  EXPECT_EQ(status(3).log, log_);
  EXPECT_THAT(warnings, testing::HasSubstr(to_text(second)));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Founders, testing::Range<std::uint64_t>(1, 5));

TEST(FoundingWithoutDisks, IsRefusedOnRequest) {
  LogScript script;
  script.start({.has_directory = false});
  script.world.run_for(1s);
  script.world.log(0)->found(10s);
  script.world.run_for(10s);
  EXPECT_EQ(script.world.log(0)->replica().founding(), Founding::has_no_disk);
  EXPECT_TRUE(script.status(0).log.is_nobody());
}

TEST(FoundingOnDisks, LeavesASeatVacantRatherThanGivingItToAMemberWithoutADisk) {
  LogScript script;
  script.start({.begins_alone = true});
  script.start();
  script.start();
  script.start({.has_directory = false});
  ASSERT_TRUE(script.gets_voters({0, 1, 2}));
  script.world.crash(2);
  script.world.run_for(1min);
  EXPECT_EQ(script.voters(), (Members{0, 1, 2}));

  script.start();
  EXPECT_TRUE(script.gets_voters({0, 1, 4}));
}

TEST(FoundingWithoutDisks, TheOnlyVoterWarns) {
  LogScript script;
  script.start({.has_directory = false, .begins_alone = true});
  script.start({.has_directory = false});
  script.world.run_for(15s);
  EXPECT_THAT(script.world.log(0)->warnings(),
              testing::ElementsAre(testing::HasSubstr("the only voter and has no data directory")));
}

}  // namespace
}  // namespace rollcall::sim::agreement
