// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Members that prove what they say of themselves find one another, and change, as others do.
#include <string>

#include "protocol/gossip/facts/tags.hpp"
#include "protocol/gossip/membership/fake_notary.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

class Identities : public SimulationTest {
 protected:
  void make_joined_with_identities(std::size_t size, double loss) {
    gossip::Config config;
    config.notary = &notary_;
    make_joined({.size = size, .world = {.link = {.loss = loss}}, .config = config});
  }
  gossip::FakeNotary notary_;
  void set_tags(HostId host, std::size_t bytes) {
    world().command(host, gossip::SetTagsCommand{{{"text", std::string(bytes, 'x')}}});
  }
};

TEST_P(Identities, ALifeOfRestartsLossAndPartitionsIsAsWithoutThem) {
  make_joined_with_identities(12, 0.05);
  for (std::size_t round = 0; round < 5; ++round) {
    const HostId host = draw_joiner();
    set_tags(host, 300 * draw(10));  // in the record, or as facts
    world().run_for(std::chrono::milliseconds(draw(3000)));
    world().crash(host);
    world().run_for(std::chrono::milliseconds(draw(8000)));
    world().restart(host, draw(2) == 0 ? Disk::kept : Disk::lost, {cluster_->seed()});
    ASSERT_EQ(cluster_->converge(20s), "");
  }
  world().partition({range(0, 6), range(6, 12)});
  world().run_for(10s);
  set_tags(HostId{2}, 2000);
  set_tags(HostId{9}, 100);
  world().run_for(10s);
  world().heal();
  ASSERT_EQ(cluster_->converge(30s), "");
  for (const HostId host : world().hosts()) EXPECT_EQ(world().node(host).counters().unproven, 0U);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Identities, testing::ValuesIn(seeds(20)), seed_name);

}  // namespace
}  // namespace rollcall::sim
