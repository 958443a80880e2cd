// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/plan.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

class AutoInterval : public SimulationTest {
 protected:
  gossip::CommandResult switch_to_auto() {
    gossip::ChangeSettingsCommand command;
    command.change.probe_interval = Duration::zero();
    const gossip::CommandId id = world().command(HostId{1}, command);
    world().run_for(1min);
    return world().outcome(id)->result;
  }
  double probes_in(Duration time) {
    std::uint64_t probes = 0;
    for (const HostId host : world().hosts()) probes -= world().node(host).counters().probes;
    world().run_for(time);
    for (const HostId host : world().hosts()) probes += world().node(host).counters().probes;
    return static_cast<double>(probes);
  }
};

TEST_P(AutoInterval, HalvesTheProbesOfACalmClusterAndFindsACrashAsFast) {
  make_joined(30);
  const double fixed = probes_in(1min);
  ASSERT_EQ(switch_to_auto(), gossip::CommandResult::done);
  EXPECT_LE(probes_in(1min), fixed / 2);
  EXPECT_EQ(world().node(HostId{0}).probe_interval(), 2500ms);

  const HostId victim = draw_joiner();
  const LifeId life = cluster_->life(victim).id;
  world().crash(victim);
  EXPECT_TRUE(cluster_->until_all_know(life, world().now(), 20ms));
  EXPECT_EQ(world().node(HostId{0}).probe_interval(), 500ms);
}

TEST_P(AutoInterval, FollowsLossAsPlanned) {
  make_joined(30);
  const double fixed = probes_in(10min);
  const double loss = GetParam() % 2 == 0 ? 0.01 : 0.05;
  world().set_link({.loss = loss});
  ASSERT_EQ(switch_to_auto(), gossip::CommandResult::done);

  EXPECT_NEAR(fixed / probes_in(10min) / to_seconds(lab::mean_auto_interval(loss)), 1, 0.2);
}

INSTANTIATE_TEST_SUITE_P(Seeds, AutoInterval, testing::ValuesIn(seeds(6)), seed_name);

}  // namespace
}  // namespace rollcall::sim
