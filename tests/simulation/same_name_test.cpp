// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Two clusters that are both called "default".
#include <gmock/gmock.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// 0 to 2 are one cluster, which clients have written to, and 3 to 5 are another.
class SameName : public testing::TestWithParam<std::uint64_t>, protected LogScript {
 protected:
  SameName() : LogScript({.seed = GetParam()}) {}

  void SetUp() override {
    checkers.allow_several_logs();
    for (const std::size_t first : {0U, 3U}) {
      start({.begins_alone = true, .has_seeds = false});
      start({.has_seeds = false, .seeds = {first}});
      start({.has_seeds = false, .seeds = {first}});
    }
    world.run_for(5s);
    ASSERT_TRUE(write(0));
  }
  void establish_second() {
    ASSERT_TRUE(write(3));
    world.run_for(1s);
  }
  /// 2 dies, and 5 comes up at its address.
  void reuse_address() {
    const Address address = world.world().address(WholeCluster::host(2));
    world.crash(2, Death::host);
    world.crash(5);
    world.world().move(WholeCluster::host(2), Address::v4(10, 0, 9, 9, 7420));
    world.world().move(WholeCluster::host(5), address);
    world.start(5);
    world.run_for(1min);
  }
  [[nodiscard]] Members listed_at(std::size_t member) const {
    Members listed;
    for (const consensus::Peer& peer : world.machine(member).process->peers) {
      if (peer.state != LifeState::left) listed.insert(world.find(peer.name).value());
    }
    return listed;
  }
};

TEST_P(SameName, AReusedAddressMergesNothingUntilAnOperatorJoinsThem) {
  establish_second();
  reuse_address();
  world.restart(1);
  world.run_for(1min);
  for (const std::size_t member : {0U, 1U}) EXPECT_EQ(listed_at(member), (Members{0, 1, 2}));
  for (const std::size_t member : {3U, 5U}) EXPECT_EQ(listed_at(member), (Members{3, 4, 5}));
  EXPECT_THAT(warnings, testing::HasSubstr("another cluster that is also called 'default'"));
  EXPECT_TRUE(write(1) && write(5));

  world.command(4, gossip::JoinCommand{{world.world().seed_of(WholeCluster::host(0))}});
  EXPECT_TRUE(converges(15s));
}

TEST_P(SameName, AWorkerThatLeftOneForTheOtherIsNoNameInCommon) {
  establish_second();
  start({.never_votes = true, .has_seeds = false, .seeds = {0}});
  world.run_for(5s);
  leave(6, consensus::Departure::leave);
  start({.never_votes = true, .has_seeds = false, .seeds = {3}, .name = world.name(6)});
  world.run_for(5s);
  reuse_address();
  world.restart(1);
  world.run_for(1min);
  EXPECT_EQ(listed_at(1), (Members{0, 1, 2}));
}

TEST_P(SameName, AClusterWithoutWritesStillMerges) {
  reuse_address();
  EXPECT_TRUE(converges());
}

TEST_P(SameName, ANewMachineWithSeedsInBothJoinsOne) {
  establish_second();
  start({.has_seeds = false, .seeds = {0, 3}});
  world.run_for(1min);
  const bool is_first = status(6).log == status(0).log;
  EXPECT_EQ(listed_at(0), is_first ? (Members{0, 1, 2, 6}) : (Members{0, 1, 2}));
  EXPECT_EQ(listed_at(3), is_first ? (Members{3, 4, 5}) : (Members{3, 4, 5, 6}));
  EXPECT_TRUE(write(6));
}

TEST_P(SameName, AFounderWithASecondLogAndNoSeedsIsTakenBack) {
  world.run_for(1s);
  const consensus::LogId log = status(1).log;
  world.partition({0});
  world.restart(0, Directory::lost);
  world.run_for(20s);
  ASSERT_TRUE(write(0));
  world.run_for(1s);
  world.mend_network();
  EXPECT_TRUE(soon([&] { return status(0).log == log; }));
}

INSTANTIATE_TEST_SUITE_P(Seeds, SameName, testing::Range<std::uint64_t>(1, 11));

}  // namespace
}  // namespace rollcall::sim::agreement
