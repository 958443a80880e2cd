// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

class SuspicionReports : public SimulationTest {
 protected:
  void make_with(std::size_t reports, std::size_t size) {
    gossip::Config config;
    config.suspicion_time = 10s;
    config.suspicion_reports = reports;
    make_joined({.size = size, .config = config});
    world().run_for(5s);
  }
  /// Until the first verdict on hosts that lose their power.
  Duration time_to_fail(const std::vector<HostId>& hosts) {
    const Instant begun = world().now();
    for (const HostId host : hosts) world().power_off(host);
    EXPECT_TRUE(world().run_until([this] { return failures() > 0; }, 1min, 50ms));
    return world().now() - begun;
  }
};

TEST_P(SuspicionReports, OneIsEnoughWhereTheSettingSaysSo) {
  make_with(1, 4);

  EXPECT_LT(time_to_fail(range(2, 4)), 14s);
}

TEST_P(SuspicionReports, FewerThanExpectedLengthenTheSuspicion) {
  make_with(0, 4);

  EXPECT_GT(time_to_fail(range(2, 4)), 16s) << "two of three are there";
}

TEST_P(SuspicionReports, TheMostThatIsAllowedFindEnoughJudges) {
  make_with(8, 20);

  const Duration time = time_to_fail({draw_host()});

  EXPECT_GE(time, 10s);
  EXPECT_LT(time, 13s);
}

INSTANTIATE_TEST_SUITE_P(Seeds, SuspicionReports, testing::ValuesIn(seeds(10)), seed_name);

}  // namespace
}  // namespace rollcall::sim
