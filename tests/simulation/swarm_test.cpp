// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Drawn clusters, faults and settings: what nobody thought of when writing the other tests.
#include "lab/swarm.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "lab/runner.hpp"
#include "lab/sim/checkers/bounds.hpp"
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

class NumberedSwarm : public Swarm {};

TEST_P(NumberedSwarm, HoldsWhatMustHold) {
  const RunResult result = run_numbered(GetParam());

  EXPECT_TRUE(result.holds()) << result.violations << testing::PrintToString(result.broken);
}

INSTANTIATE_TEST_SUITE_P(Found, NumberedSwarm, testing::Values(658, 941, 2003, 2364, 4384, 5911),
                         sim::seed_name);

}  // namespace
}  // namespace rollcall::lab

// Faults that single seeds found, brought about on purpose: a seed gives another run whenever the
// protocol changes.
namespace rollcall::sim {
namespace {

class FoundByChance : public SimulationTest {};

/// Swarm seed 5911. The verdict is due before the member's samples show that the fault is its own.
TEST_P(FoundByChance, AMemberThatSuddenlyLosesNineOfTenPacketsFailsNobodyElse) {
  gossip::Config config;
  config.suspicion_time = 1s;
  make_joined({.size = 12, .config = config});
  world().run_for(10s);
  const HostId lossy = draw_host();

  world().set_loss(lossy, {.in = 0.86, .out = 0.9});
  world().run_for(8s);

  for (const HostId host : world().hosts()) {
    if (host == lossy) continue;
    EXPECT_EQ(world().node(host).life().boot, 1U) << "it had to begin another life";
    EXPECT_EQ(verdicts().verdict_count(world().node(host).life().id), 0U);
  }
}

/// Every check of the earlier life that waits in the socket makes the new life announce itself, and
/// all are read between two flushes. That once broke the bounds checker's limit on pushes.
TEST_P(FoundByChance, AMemberThatIsFrozenAsItRestartsKeepsFewPushes) {
  make_joined(8);
  world().run_for(10s);
  const HostId host = draw_joiner();
  world().power_off(host);
  world().power_on(host);
  world().restart(host, Disk::kept, {cluster_->seed()});
  world().freeze(host);
  world().run_for(4s);

  world().thaw(host);

  std::size_t most = 0;
  for (int i = 0; i < 20; ++i) {
    most = std::max(most, world().node(host).queue_sizes().pushes);
    world().run_for(500us);
  }
  EXPECT_LT(most, BoundsChecker::pushes_always);
  EXPECT_EQ(cluster_->converge(30s), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, FoundByChance, testing::ValuesIn(seeds(40)), seed_name);

}  // namespace
}  // namespace rollcall::sim
