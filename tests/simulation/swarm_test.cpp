// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Drawn clusters, faults and settings: what nobody thought of when writing the other tests.
#include "lab/swarm.hpp"

#include <gtest/gtest.h>

#include "lab/runner.hpp"
#include "simulation_test.hpp"

namespace rollcall::lab {
namespace {

class Swarm : public testing::TestWithParam<std::uint64_t> {};

TEST_P(Swarm, HoldsWhatMustHold) {
  const RunResult result = run_scenario(draw_scenario(GetParam()), {.seed = GetParam()});

  EXPECT_TRUE(result.holds()) << result.violations << testing::PrintToString(result.broken)
                              << "\nreplay: rollcall simulate --swarm 1 --seed " << GetParam();
}

INSTANTIATE_TEST_SUITE_P(Seeds, Swarm, testing::ValuesIn(sim::seeds(200)), sim::seed_name);

/// The seeds below were found with short names. With others they would be other runs.
RunResult run_numbered(std::uint64_t seed) {
  Scenario scenario = draw_scenario(seed);
  scenario.cluster.hosts = sim::Hosts::numbered;
  return run_scenario(scenario, {.seed = seed});
}

/// The fault that docs/simulator.md describes. Once it is mended, the seed belongs to Found.
TEST(KnownSwarmFault, AMemberThatLosesMostPacketsStillFailsAnother) {
  EXPECT_NE(run_numbered(5911).violations, "");
}

class NumberedSwarm : public Swarm {};

TEST_P(NumberedSwarm, HoldsWhatMustHold) {
  const RunResult result = run_numbered(GetParam());

  EXPECT_TRUE(result.holds()) << result.violations << testing::PrintToString(result.broken);
}

INSTANTIATE_TEST_SUITE_P(Found, NumberedSwarm, testing::Values(658, 941, 2003, 2364, 4384),
                         sim::seed_name);

}  // namespace
}  // namespace rollcall::lab
