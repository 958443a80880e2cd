// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Members that agree, with clients, through ordinary life.
#include "lab/sim/agreement/life.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

#include <gtest/gtest.h>

#include "lab/sim/agreement/hard_life.hpp"
#include "objections_test.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

using namespace std::chrono_literals;

class LifeTrial : public testing::TestWithParam<std::uint64_t> {};

/// A quarter of an hour for each seed: 800 seeds (ROLLCALL_SIM_FACTOR=20) are 200 hours.
TEST_P(LifeTrial, LosesNothingAndIsSoonReadyAgain) {
  const LifeResult result = run_ordinary_life(GetParam(), 15min);
  EXPECT_EQ(result.trial.violations, "");
  EXPECT_EQ(result.trial.undecided, "");
  EXPECT_GT(result.trial.counts.acknowledged, 100U);
}

TEST_P(LifeTrial, LosesNothingAndGoesOnThroughHalfFailures) {
  const HardLifeResult result = run_hard_life(GetParam(), 15min);
  EXPECT_EQ(result.trial.violations, "");
  EXPECT_GT(result.trial.counts.acknowledged, 10U);
  EXPECT_GT(result.longest_gaps.size(), 1U);
}

TEST_P(LifeTrial, KeepsClustersAndTheirCopiesApart) {
  EXPECT_EQ(run_neighbours(GetParam()), "");
}

/// A member on a new disk and one without a vote used to renew each other's word of the leader.
TEST_P(LifeTrial, IsSoonUnreadyWhenAllVotersAreAway) {
  CheckedTrial trial({.seed = GetParam(), .members = 4, .beginning = Beginning::each},
                     {.clients = 0, .groups = 1});
  WholeCluster& world = trial.world();
  trial.begin();
  world.run_for(15s);
  ASSERT_EQ(trial.missing(), "");
  const std::vector<std::string> voters = world.log(0)->status().voters;

  for (const std::string& name : voters) world.crash(world.find(name).value());
  world.restart(world.find(voters.front()).value(), Directory::lost);
  world.run_for(15s);

  for (std::size_t member = 0; member < world.size(); ++member) {
    EXPECT_NE(world.why_not_ready(member), "") << world.name(member);
  }
}

/// That lives reach what they are for, and how long the next write waits for its answer.
TEST(LifeReach, OneMemberIsLostAndManyAreRestarted) {
  std::vector<Duration> gaps;
  std::size_t restarts = 0;
  std::size_t rotations = 0;
  std::size_t promises = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const LifeResult result = run_ordinary_life(seed, 15min);
    gaps.insert(gaps.end(), result.gaps.begin(), result.gaps.end());
    restarts += result.restarts;
    rotations += result.trial.counts.keys_removed;
    promises += result.trial.tallies.at("lookups").judged;
  }
  ASSERT_GT(gaps.size(), 20U);
  EXPECT_GT(restarts, 100U);
  EXPECT_GT(rotations, 20U);
  EXPECT_GT(promises, 50'000U);
  std::ranges::sort(gaps);
  EXPECT_LT(gaps[gaps.size() / 2], 500ms);
}

INSTANTIATE_TEST_SUITE_P(Seeds, LifeTrial, testing::ValuesIn(seeds(40)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
