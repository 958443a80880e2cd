// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "crowd_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class CostMeter {
 public:
  explicit CostMeter(std::uint64_t seed = 1) : crowd_(seed) {}

  void add_crash(Cost& sum) {
    // Coordinates that still spread would ride on the news of the crash.
    grow_to(50, 90s);
    std::size_t follower = 49;
    while (crowd_.voters().contains(follower)) --follower;
    crowd_.world.crash(follower);
    ASSERT_TRUE(crowd_.agrees());
    add_spent(sum);
  }

 protected:
  struct Bounds {
    double packets = 0;
    double bytes = 0;
    double disk_writes = 0;
  };

  Cost total() {
    for (const std::size_t member : crowd_.running()) {
      sent_[member] = crowd_.node(member).counters();
    }
    Cost cost = crowd_.world.world().fabric().cost();
    for (const auto& [member, one] : sent_) cost.add_datagrams(one.datagrams_sent, one.bytes_sent);
    return cost;
  }
  void grow_to(std::size_t members, Duration rest = 25s) {
    crowd_.join(members - crowd_.world.size());
    ASSERT_TRUE(crowd_.agrees());
    crowd_.world.run_for(rest);
    before_ = total();
  }
  void add_spent(Cost& sum) {
    const Cost now = total();
    sum.packets += now.packets - before_.packets;
    sum.bytes += now.bytes - before_.bytes;
    sum.disk_writes += now.disk_writes - before_.disk_writes;
  }
  static void expect_within(const Cost& sum, double count, const Bounds& most) {
    EXPECT_LE(static_cast<double>(sum.packets) / count, most.packets);
    EXPECT_LE(static_cast<double>(sum.bytes) / count, most.bytes);
    EXPECT_LE(static_cast<double>(sum.disk_writes) / count, most.disk_writes);
  }
  void expect_each_of(double count, const Bounds& most) {
    Cost sum;
    add_spent(sum);
    expect_within(sum, count, most);
  }

  Crowd crowd_;
  std::map<std::size_t, gossip::Counters> sent_;
  Cost before_;
};

/// Counts do not depend on the machine. Each bound is about a tenth above what is needed.
class Costs : public testing::Test, public CostMeter {};

TEST_F(Costs, OfAPairOfMembersWhenTwoHundredJoinAtOnce) {
  crowd_.join(199);
  EXPECT_TRUE(crowd_.meets(500ms));
  ASSERT_TRUE(crowd_.agrees());
  crowd_.world.run_for(5s);
  expect_each_of(200 * 199, {0.8, 650, 0.017});
  EXPECT_LE(crowd_.view().number(), 5U);
}

TEST_F(Costs, OfAMemberWhenOneJoins) {
  // Long enough that the coordinates of the others are not charged to the join.
  grow_to(50, 90s);
  crowd_.join(1);
  crowd_.world.run_for(2s);
  EXPECT_TRUE(crowd_.agrees(2ms));
  expect_each_of(50, {22, 7100, 0.12});
}

TEST_F(Costs, OfAMemberBeyondIdlingWhenOneJoinsAHundred) {
  constexpr int joins = 3;
  ASSERT_TRUE(crowd_.write(0, 1));
  grow_to(100, 60s);
  crowd_.world.run_for(joins * 20s);
  Cost idle;
  add_spent(idle);
  before_ = total();

  for (int i = 0; i < joins; ++i) {
    crowd_.join(1);
    crowd_.world.run_for(250ms);
    EXPECT_TRUE(crowd_.meets(2ms));
    EXPECT_TRUE(crowd_.agrees(2ms));
    crowd_.world.run_for(20s - 250ms);  // until its coordinates have spread too
  }

  // On average, two more members were idling.
  before_.packets += idle.packets * 102 / 100;
  before_.bytes += idle.bytes * 102 / 100;
  expect_each_of(joins * 101, {14, 6400, 1.2});
}

TEST_F(Costs, OfAMemberWhenOneCrashes) {
  grow_to(50);
  // One crash varies too much with the random choices of gossip.
  constexpr std::uint64_t seeds = 10;
  Cost sum;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) CostMeter(seed).add_crash(sum);
  expect_within(sum, 50 * seeds, {16, 2300, 0.07});
}

TEST_F(Costs, OfAnIdleSecondAmongFifty) {
  // How long the coordinates take to settle is chance.
  grow_to(50, 90s);
  crowd_.world.run_for(60s);
  expect_each_of(50 * 60, {4.7, 740, 0});
}

TEST_F(Costs, OfAnIdleSecondAmongTwoHundredWhileCoordinatesSpread) {
  grow_to(200);
  crowd_.world.run_for(20s);
  expect_each_of(200 * 20, {4.5, 810, 0});
}

TEST_F(Costs, OfAWrite) {
  grow_to(3);
  ASSERT_TRUE(crowd_.write(0, 200));
  expect_each_of(200, {7, 1300, 3.1});
}

}  // namespace
}  // namespace rollcall::sim::agreement
