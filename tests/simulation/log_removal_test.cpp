// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

/// A member reads of its removal in the log before any datagram has brought it the verdict.
class RemovalByLog : public SimulationTest {
 protected:
  void SetUp() override {
    make_joined(3 + draw(8));
    world().run_for(30s);
    removed_ = draw_joiner();
    life_ = member().life();
  }
  const gossip::Node& member() { return world().node(removed_); }
  void fail_by(const HostLoss& loss) {
    world().set_loss(removed_, loss);
    world().run_for(40s);
    ASSERT_EQ(verdicts().verdict_count(life_.id), world().host_count() - 1);
    ASSERT_EQ(member().life(), life_);
  }
  void read_removal(std::uint64_t boot_above = 0) {
    world().command(removed_,
                    gossip::BeginLifeCommand{.ended = life_.id, .boot_above = boot_above});
  }

  HostId removed_{};
  Life life_;
};

TEST_P(RemovalByLog, PutsAMemberAsideThatSpokeButDidNotHear) {
  ASSERT_NO_FATAL_FAILURE(fail_by({.in = 1}));

  world().set_loss(removed_, {});
  read_removal();
  world().run_for(3s);

  EXPECT_EQ(member().phase(), gossip::Phase::aside);
  EXPECT_EQ(member().life(), life_);
  EXPECT_EQ(cluster_->converge(60s), "");
}

TEST_P(RemovalByLog, BringsAMachineThatWasSilentBackAtOnce) {
  ASSERT_NO_FATAL_FAILURE(fail_by({.in = 1, .out = 1}));

  world().set_loss(removed_, {});
  read_removal();
  world().run_for(3s);

  EXPECT_EQ(member().phase(), gossip::Phase::joined);
  EXPECT_EQ(member().life().boot, life_.boot + 1);
  EXPECT_EQ(cluster_->converge(5s), "");
}

TEST_P(RemovalByLog, BeginsALifeAfterASecondIfNoVerdictArrives) {
  ASSERT_NO_FATAL_FAILURE(fail_by({.in = 1, .out = 1}));

  read_removal(life_.boot + 7);
  world().run_for(900ms);
  EXPECT_EQ(member().life(), life_);
  read_removal(life_.boot + 7);
  world().run_for(200ms);

  EXPECT_EQ(member().life().boot, life_.boot + 8);
}

TEST_P(RemovalByLog, BeginsALifeAtOnceIfThePathIsSound) {
  read_removal();
  world().run_for(1ms);

  EXPECT_EQ(member().life().boot, life_.boot + 1);
}

INSTANTIATE_TEST_SUITE_P(Seeds, RemovalByLog, testing::ValuesIn(seeds(20)), seed_name);

}  // namespace
}  // namespace rollcall::sim
