// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "crowd_test.hpp"
#include "protocol/member/coordinates/surveyor.hpp"

namespace rollcall::sim::agreement {
namespace {

class Batches : public testing::TestWithParam<std::uint64_t> {
 protected:
  void SetUp() override {
    crowd_.join(4);
    ASSERT_TRUE(crowd_.agrees());
    world_.run_for(5s);
  }
  [[nodiscard]] bool has_batches(std::size_t member) const {
    return crowd_.node(member).batch_interval() != Duration::zero();
  }
  void begin_burst() {
    crowd_.join(45);
    ASSERT_TRUE(crowd_.soon([this] { return has_batches(0) && has_batches(4); }, 1s));
  }
  void expect_end(std::size_t failures) {
    EXPECT_TRUE(crowd_.agrees(20s));
    EXPECT_TRUE(crowd_.soon_all([this](std::size_t one) { return !has_batches(one); }, 20s));
    world_.run_for(7s);
    EXPECT_EQ(crowd_.failed.size(), failures);
    EXPECT_FALSE(crowd_.warnings.contains("has removed")) << crowd_.warnings;
  }

  Crowd crowd_{GetParam()};
  WholeCluster& world_ = crowd_.world;
};

TEST_P(Batches, ReachAllThroughSeveralSeeds) {
  crowd_.join(45, {0, 1, 2});
  EXPECT_TRUE(crowd_.meets(2s));
  expect_end(0);
}

TEST_P(Batches, ReachAllFromTwoServers) {
  crowd_.join(40, {0});
  crowd_.join(40, {1});
  EXPECT_TRUE(crowd_.meets(3s));
  expect_end(0);
}

TEST_P(Batches, ReachAllOnALossyNetwork) {
  world_.world().set_link({.loss = 0.05});
  crowd_.join(45);
  EXPECT_TRUE(crowd_.meets(15s));
  expect_end(0);
}

TEST_P(Batches, GiveWayToGossipWhenTheServerCrashes) {
  begin_burst();
  world_.run_for(10ms);
  world_.crash(0);
  EXPECT_TRUE(crowd_.meets(10s));
  expect_end(1);
}

TEST_P(Batches, GiveWayToGossipWhenTheServerFallsSilent) {
  begin_burst();
  world_.run_for(10ms);
  world_.pause(0);
  EXPECT_TRUE(
      crowd_.soon_all([this](std::size_t one) { return one == 0 || !has_batches(one); }, 14s));
  world_.crash(0);
  EXPECT_TRUE(crowd_.meets(10s));
  expect_end(1);
}

TEST_P(Batches, DoNotWaitForReadersThatHang) {
  begin_burst();
  world_.run_for(10ms);
  for (std::size_t member = 10; member < 20; ++member) world_.pause(member);
  EXPECT_TRUE(crowd_.soon_all(
      [this](std::size_t one) {
        return world_.is_paused(one) || crowd_.node(one).members().live_count() == 50;
      },
      1500ms));
}

TEST_P(Batches, DoNotDelayTheNewsOfACrash) {
  begin_burst();
  ASSERT_TRUE(crowd_.meets(1s));
  ASSERT_TRUE(has_batches(49));
  world_.crash(4);
  ASSERT_TRUE(crowd_.soon([this] { return !crowd_.failed.empty(); }, 1200ms));
  EXPECT_TRUE(crowd_.meets(20ms));
  expect_end(1);
}

TEST_P(Batches, DoNotDelayTheEndOfAService) {
  begin_burst();
  ASSERT_TRUE(crowd_.meets(1s));
  ASSERT_TRUE(has_batches(4));
  world_.command(4, member::DeregisterService{std::string(common_service)});
  EXPECT_TRUE(crowd_.soon_all(
      [this](std::size_t one) {
        const gossip::MemberTable& table = crowd_.node(one).members();
        return member::services_of(table, table.find(world_.name(4)).value()).empty();
      },
      20ms));
}

TEST_P(Batches, DoNotLetAnIntroducerCreateASecondLog) {
  const std::size_t late =
      crowd_.start({.begins_alone = true, .begin_silence = 3s, .has_seeds = false});
  world_.run_for(2800ms);
  begin_burst();
  world_.command(late, gossip::JoinCommand{{world_.world().seed_of(WholeCluster::host(0))}});
  ASSERT_TRUE(crowd_.soon([&] { return !crowd_.status(late).log.is_nobody(); }));
  EXPECT_EQ(crowd_.status(late).log, crowd_.status(0).log);
}

TEST_P(Batches, ReachAllWhileTheDiskOfTheServerHangs) {
  world_.disk(0)->set_hanging(true);
  begin_burst();
  EXPECT_TRUE(crowd_.meets(1s));
  world_.disk(0)->mend();
  expect_end(0);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Batches, testing::Range<std::uint64_t>(1, 4));

TEST(LargeBurst, ServesEarlierMembersBeforeAQueueOfSlowNewcomers) {
  Crowd crowd;
  crowd.join(4);
  ASSERT_TRUE(crowd.agrees());
  crowd.world.run_for(5s);
  crowd.world.pause(4);
  crowd.join(100);
  crowd.world.run_for(15ms);
  for (std::size_t member = 5; member < 105; ++member) crowd.world.pause(member);
  crowd.world.resume(4);
  ASSERT_EQ(crowd.node(0).members().live_count(), 105U);
  EXPECT_TRUE(crowd.soon([&] { return crowd.node(4).members().live_count() == 105; }, 700ms));
}

TEST(LargeBurst, ANewcomerVouchesForTheLogOnlyWhileAMemberHasIt) {
  Crowd crowd;
  const auto vouches = [&] {
    return crowd.node(60).config().tags.at("rollcall.vote").contains('k');
  };
  crowd.join(59);
  crowd.world.run_for(5ms);
  crowd.join(1);
  crowd.world.run_for(5ms);
  ASSERT_TRUE(crowd.node(60).awaits_first_batch());
  EXPECT_TRUE(vouches());
  for (std::size_t member = 0; member < 60; ++member) crowd.world.crash(member);
  EXPECT_TRUE(crowd.soon([&] { return !vouches(); }, 60s));
}

TEST(LargeBurst, GivesABusyServerMoreTimeThanThePauseBudget) {
  Crowd crowd;
  crowd.join(399);
  ASSERT_TRUE(crowd.soon_all(
      [&](std::size_t one) { return crowd.node(one).members().live_count() == 400; }, 2s));
  crowd.world.pause(0);
  ASSERT_TRUE(crowd.soon([&] { return crowd.node(1).counters().suspicions > 0; }));
  crowd.world.run_for(2300ms);
  EXPECT_EQ(crowd.failed, std::set<std::string>());
}

TEST(LargeCluster, GetsAllCoordinatesWithoutGossip) {
  Crowd crowd;
  crowd.join(135);
  crowd.world.run_for(4min);
  const gossip::MemberTable& table = crowd.node(77).members();
  EXPECT_EQ(std::ranges::count_if(
                table.live(),
                [&](gossip::Slot slot) { return member::coordinates_of(table, slot).has_value(); }),
            136);
}

}  // namespace
}  // namespace rollcall::sim::agreement
