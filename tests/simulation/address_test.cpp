// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>

#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

class Addresses : public SimulationTest {
 protected:
  using Own = gossip::HostNetwork::Own;

  void SetUp() override {
    ClusterOptions options{.size = GetParam() % 3 == 0 ? 2U : 12U};
    if (draw(2) == 0) options.config.transport = Transport::tcp;
    make_joined(options);
    world().run_for(5s);
    spare_ = world().address(one_);
    spare_.ip[14] ^= 0x40U;
  }

  HostId one_{1};
  Address spare_;
};

TEST_P(Addresses, AMemberFollowsDhcp) {
  world().renumber(one_, spare_);
  world().run_for(10ms);

  EXPECT_EQ(cluster_->converge(1s), "");
  EXPECT_TRUE(world().node(HostId{0}).members().find_live_at(spare_));
  world().run_for(1min);
  EXPECT_EQ(failures(), 0U);
}

TEST_P(Addresses, TwoMembersSwapTheirs) {
  const Address first = world().address(HostId{0});
  const Address second = world().address(one_);
  world().move(one_, spare_);
  world().renumber(HostId{0}, second);
  world().renumber(one_, first);
  world().run_for(10ms);

  EXPECT_EQ(cluster_->converge(5s), "");
  EXPECT_EQ(world().node(one_).config().advertise, first);
}

TEST_P(Addresses, OneThatWorksIsKeptWhenAVpnComesUp) {
  world().command(one_, gossip::HostNetwork{.choice = spare_});
  world().run_for(1min);

  EXPECT_EQ(world().node(one_).config().advertise, world().address(one_));
}

TEST_P(Addresses, AGivenOneIsMissedOnlyIfTheHostHadIt) {
  const auto trouble_with = [this](Own own) {
    world().command(one_, gossip::HostNetwork{.own = own, .interface = "enp0s31f6"});
    world().run_for(1s);
    return world().node(one_).address_trouble();
  };

  EXPECT_EQ(trouble_with(Own::missing), "");
  EXPECT_THAT(trouble_with(Own::down), testing::HasSubstr("interface enp0s31f6 is down"));
  EXPECT_THAT(trouble_with(Own::missing), testing::HasSubstr("no longer has that address"));
  EXPECT_EQ(trouble_with(Own::up), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, Addresses, testing::ValuesIn(seeds(12)), seed_name);

}  // namespace
}  // namespace rollcall::sim
