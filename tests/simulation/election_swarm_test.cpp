// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "election_swarm_test.hpp"

#include <gtest/gtest.h>

#include "condition_swarm_test.hpp"
#include "drain_swarm_test.hpp"
#include "simulation_test.hpp"
#include "switch_swarm_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class Elections : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Elections, KeepExactlyOneCandidateAtWork) {
  EXPECT_EQ(run_election_swarm(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Elections, testing::ValuesIn(seeds(60)), seed_name);

class LeaseDrains : public testing::TestWithParam<std::uint64_t> {};

TEST_P(LeaseDrains, NeverStartASuccessorBesideTheHolder) {
  EXPECT_EQ(run_drain_swarm(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, LeaseDrains, testing::ValuesIn(seeds(20)), seed_name);

class Conditions : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Conditions, HoldAtALaggingAgentAndInAnAgedCluster) {
  EXPECT_EQ(run_condition_swarm(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Conditions, testing::ValuesIn(seeds(10)), seed_name);

class Upgrades : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Upgrades, LoseNothingAtTheSwitch) {
  EXPECT_EQ(run_switch_swarm(GetParam()), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Upgrades, testing::ValuesIn(seeds(6)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
