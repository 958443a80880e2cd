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

TEST_P(SameName, NeitherAReusedAddressNorAJoinMergesThem) {
  establish_second();
  reuse_address();
  world.restart(1);
  world.run_for(1min);
  for (const std::size_t member : {0U, 1U}) EXPECT_EQ(listed_at(member), (Members{0, 1, 2}));
  for (const std::size_t member : {3U, 5U}) EXPECT_EQ(listed_at(member), (Members{3, 4, 5}));
  EXPECT_THAT(warnings, testing::HasSubstr("another cluster that is also called 'default'"));
  EXPECT_TRUE(write(1) && write(5));

  world.command(4, gossip::JoinCommand{{world.world().seed_of(WholeCluster::host(0))}});
  world.run_for(15s);
  EXPECT_EQ(listed_at(0), (Members{0, 1, 2}));
  EXPECT_EQ(listed_at(4), (Members{3, 4, 5}));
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

TEST_P(SameName, AClusterWithoutWritesStaysApartToo) {
  reuse_address();
  EXPECT_EQ(listed_at(5), (Members{3, 4, 5}));
}

TEST_P(SameName, ANewMachineWithSeedsInBothJoinsNeither) {
  start({.begins_alone = true, .begin_silence = 3s, .has_seeds = false, .seeds = {0, 3}});
  world.run_for(1min);

  EXPECT_TRUE(status(6).log.is_nobody());
  EXPECT_EQ(listed_at(0), (Members{0, 1, 2}));
  EXPECT_EQ(listed_at(3), (Members{3, 4, 5}));
  EXPECT_THAT(warnings, testing::HasSubstr("belong to different clusters"));

  world.crash(3);
  world.run_for(1min);
  EXPECT_TRUE(status(6).log.is_nobody());
}

TEST_P(SameName, ANewMachineAtAReusedAddressIsNotDrawnIn) {
  const Address address = world.world().address(WholeCluster::host(2));
  world.crash(2, Death::host);
  world.world().move(WholeCluster::host(2), Address::v4(10, 0, 9, 9, 7420));
  const std::size_t stranger = world.add({.has_seeds = false});
  world.world().move(WholeCluster::host(stranger), address);
  world.start(stranger);
  world.run_for(1min);

  EXPECT_TRUE(world.local(stranger).cluster().is_empty());
  EXPECT_EQ(listed_at(0), (Members{0, 1, 2}));
}

class SecondLog : public SameName {
 protected:
  void found_again_behind_a_cut() {
    world.run_for(1s);
    world.partition({0});
    world.run_for(10ms);
    world.restart(0, Directory::lost);
    world.run_for(20s);
    ASSERT_FALSE(status(0).log.is_nobody());
    ASSERT_NE(status(0).log, status(1).log);
  }
  void found_again_with_a_hanging_disk() {
    world.run_for(1s);
    world.partition({0});
    world.run_for(10ms);
    world.restart(0, Directory::lost);
    world.disk(0)->set_hanging(true);
    ASSERT_TRUE(soon([&] { return !status(0).log.is_nobody(); }));
    ASSERT_NE(status(0).log, status(1).log);
  }
};

TEST_P(SecondLog, IsGivenUpIfNoClientHasUsedIt) {
  found_again_behind_a_cut();
  world.mend_network();
  EXPECT_TRUE(soon([&] { return status(0).log == status(1).log && is_ready(0); }));
  EXPECT_TRUE(write(0));
}

TEST_P(SecondLog, IsGivenUpIfItsClusterFindsItWhileItStoresTheFirstEntry) {
  found_again_with_a_hanging_disk();
  world.mend_network();
  ASSERT_TRUE(soon([&] { return listed_at(0).size() > 1; }));

  world.disk(0)->mend();

  EXPECT_TRUE(soon([&] { return status(0).log == status(1).log && is_ready(0); }));
  EXPECT_TRUE(write(0));
}

/// The advertisement comes from another thread, so it can cross the news of the cluster.
TEST_P(SecondLog, IsNotAdvertisedOnceItsClusterHasFoundIt) {
  found_again_with_a_hanging_disk();
  const consensus::LogId second = status(0).log;
  world.mend_network();
  ASSERT_TRUE(soon([&] { return listed_at(0).size() > 1; }));

  world.command(0,
                member::Advertisement{.log = second, .followed_log = second, .is_tentative = true});

  EXPECT_FALSE(soon([&] { return world.local(0).cluster().id != status(1).log; }, 1s));
}

TEST_P(SecondLog, IsKeptOnceAClientHasWritten) {
  found_again_behind_a_cut();
  ASSERT_TRUE(write(0));
  const consensus::LogId second = status(0).log;
  world.mend_network();
  world.run_for(1min);

  EXPECT_EQ(status(0).log, second);
  EXPECT_THAT(warnings, testing::HasSubstr(to_text(second)));
}

TEST_P(SameName, MembersWithoutAVoteFollowARecoveredLogOnlyIfNoVoterOfTheirsIsAlive) {
  const std::size_t worker = start({.never_votes = true, .has_seeds = false, .seeds = {0}});
  world.run_for(5s);
  world.crash(0);
  world.recover(0, *world.disk(0));
  world.run_for(1min);
  EXPECT_EQ(status(worker).log, status(1).log);
  EXPECT_THAT(warnings, testing::HasSubstr("restored or recovered copy"));

  world.crash(1);
  world.run_for(1min);
  EXPECT_EQ(status(worker).log, status(2).log);

  world.crash(2);
  world.run_for(4s);
  EXPECT_NE(status(worker).log, status(0).log);
  EXPECT_TRUE(soon([&] { return status(worker).log == status(0).log && is_ready(worker); }, 1min));
  EXPECT_TRUE(write(worker));
}

class Introducers : public testing::TestWithParam<std::uint64_t>, protected LogScript {
 protected:
  Introducers() : LogScript({.seed = GetParam()}) {}
};

TEST_P(Introducers, ThatStartedApartEndInOneCluster) {
  checkers.allow_several_logs();
  for (std::size_t member = 0; member < 4; ++member) world.add({.begins_alone = true});
  for (std::size_t member = 0; member < 4; ++member) world.partition({member});
  for (std::size_t member = 0; member < 4; ++member) world.start(member);
  world.run_for(20s);
  ASSERT_NE(status(0).log, status(1).log);

  world.mend_network();

  EXPECT_TRUE(converges(1min));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Introducers, testing::Range<std::uint64_t>(1, 11));
INSTANTIATE_TEST_SUITE_P(Seeds, SecondLog, testing::Range<std::uint64_t>(1, 6));
INSTANTIATE_TEST_SUITE_P(Seeds, SameName, testing::Range<std::uint64_t>(1, 11));

}  // namespace
}  // namespace rollcall::sim::agreement
