// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lab/sim/cluster.hpp"

namespace rollcall::sim {
namespace {

using testing::HasSubstr;

class SettingsCheckerTest : public testing::Test {
 protected:
  SettingsCheckerTest() : cluster_({.size = 4}) {}

  void SetUp() override {
    ASSERT_EQ(cluster_.form(), "");
    world().observe([this](const Observation& observation) { checker_.on_event(observation); });
  }

  World& world() { return cluster_.world(); }
  void change(HostId host, gossip::SettingsScope scope = gossip::SettingsScope::cluster) {
    world().command(host, gossip::ChangeSettingsCommand{.change = {.suspicion_time = 3s},
                                                        .scope = scope,
                                                        .expected_number = std::nullopt});
  }
  void run_and_look(Duration duration) {
    const Instant end = world().now() + duration;
    while (world().now() < end) {
      world().run_for(20ms);
      troubles_.look();
      checker_.look();
    }
  }

  Cluster cluster_;
  TroubleLog troubles_{cluster_.world()};
  SettingsChecker checker_{cluster_.world(), troubles_, 2s};
};

TEST_F(SettingsCheckerTest, IsSatisfiedWhereAChangeReachesAll) {
  change(HostId{2});
  run_and_look(10s);

  EXPECT_EQ(checker_.violations().text(), "");
  EXPECT_EQ(world().node(HostId{0}).settings().version.number, 1U);
}

TEST_F(SettingsCheckerTest, ObjectsToAMemberThatAChangeDoesNotReach) {
  // It hears nothing, and is blamed for it: a one-way loss that nobody noticed.
  for (const HostId host : world().hosts()) {
    if (host != HostId{3}) world().set_pair_link(host, HostId{3}, {.loss = 1});
  }
  run_and_look(100ms);
  change(HostId{0});
  run_and_look(2200ms);

  const std::string& changer = world().name(HostId{0});
  EXPECT_THAT(checker_.violations().text(),
              HasSubstr(changer + " has settings 1 of " + changer + ", " + world().name(HostId{3}) +
                        " has settings 0"));
}

TEST_F(SettingsCheckerTest, WaitsForThoseWhoAreApart) {
  world().partition({{HostId{3}}});
  change(HostId{0});
  run_and_look(10s);

  EXPECT_EQ(checker_.violations().text(), "");
}

TEST_F(SettingsCheckerTest, LeavesAMemberItsOwnSettings) {
  change(HostId{1}, gossip::SettingsScope::local);
  run_and_look(10s);

  EXPECT_EQ(checker_.violations().text(), "");
}

}  // namespace
}  // namespace rollcall::sim
