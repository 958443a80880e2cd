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

/// These seeds once showed faults. With other names they would be other runs.
class NumberedSwarm : public Swarm {};

TEST_P(NumberedSwarm, HoldsWhatMustHold) {
  Scenario scenario = draw_scenario(GetParam());
  scenario.cluster.hosts = sim::Hosts::numbered;

  const RunResult result = run_scenario(scenario, {.seed = GetParam()});

  EXPECT_TRUE(result.holds()) << result.violations << testing::PrintToString(result.broken);
}

INSTANTIATE_TEST_SUITE_P(Found, NumberedSwarm, testing::Values(658, 941, 2003, 2364, 4384),
                         sim::seed_name);

}  // namespace
}  // namespace rollcall::lab
