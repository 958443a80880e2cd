// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lasting_faults_test.hpp"

#include <gtest/gtest.h>

#include "simulation_test.hpp"
#include "unruly_programs_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class Liveness : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Liveness, WorkGoesOnWhileAMajorityIsHealthy) {
  EXPECT_EQ(LastingFaults(GetParam()).run(), "");
}

TEST_P(Liveness, WorkGoesOnBesideUnrulyPrograms) {
  EXPECT_EQ(UnrulyPrograms(GetParam()).run(), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Liveness, testing::ValuesIn(seeds(50)), seed_name);

class GreedyClient : public Liveness {};

TEST_P(GreedyClient, WorkGoesOnBesideItAndALastingFault) {
  const auto fault = static_cast<LastingFaults::Fault>(GetParam() % 10);
  EXPECT_EQ(LastingFaults(GetParam(), fault).with_greedy_client().run(), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, GreedyClient, testing::ValuesIn(seeds(10)), seed_name);

TEST(GreedyClientWithoutAdmission, EndsTheLeasesOfOthers) {
  LastingFaults trial(1, LastingFaults::Fault::crash);
  EXPECT_TRUE(
      trial.with_greedy_client(FloodedAgent::Order::of_arrival).run().contains("lost its lease"));
}

}  // namespace
}  // namespace rollcall::sim::agreement
