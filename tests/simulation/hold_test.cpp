// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "hold_swarm_test.hpp"
#include "lasting_faults_test.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class Holds : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Holds, NeverOverlapAndGoOnAfterFaults) {
  EXPECT_EQ(run_hold_swarm(GetParam()), "");
}

TEST_P(Holds, GoOnBesideTheLibraryWhileAMajorityIsHealthy) {
  EXPECT_EQ(LastingFaults(GetParam()).with_thin_clients().run(), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Holds, testing::ValuesIn(seeds(30)), seed_name);

class HoldsAtAnAgentBehind : public Holds {};

TEST_P(HoldsAtAnAgentBehind, NeverGoBack) {
  EXPECT_EQ(hold_at_agent_behind(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, HoldsAtAnAgentBehind, testing::ValuesIn(seeds(10)), seed_name);

class HoldsBesideGreed : public Holds {};

TEST_P(HoldsBesideGreed, GoOnDespiteALastingFault) {
  const auto fault = static_cast<LastingFaults::Fault>(GetParam() % 10);
  EXPECT_EQ(LastingFaults(GetParam(), fault).with_thin_clients().with_greedy_client().run(), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, HoldsBesideGreed, testing::ValuesIn(seeds(4)), seed_name);

TEST(HoldOnSlowDisks, BeginsAlthoughNoJoinIsAnsweredInTime) {
  EXPECT_EQ(hold_on_slow_disks(1), "");
}

TEST(RulesOfAHold, AreEachNeeded) {
  using enum ThinHold::Breach;
  for (const auto breach : {counts_from_answer, works_on_after_end, restarts_released,
                            releases_before_return, ends_before_return}) {
    const ObjectionsExpected expected;
    bool has_overlap = false;
    for (std::uint64_t seed = 1; seed <= 100 && !has_overlap; ++seed) {
      has_overlap = HoldSwarm(seed, breach).run().contains("two holders work");
    }
    EXPECT_TRUE(has_overlap) << +std::to_underlying(breach);
  }
}

}  // namespace
}  // namespace rollcall::sim::agreement
