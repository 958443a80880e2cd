// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "crowd_test.hpp"

namespace rollcall::sim::agreement {
namespace {

class QuickViews : public testing::TestWithParam<std::uint64_t> {
 protected:
  static void crash_followers(std::size_t count, std::size_t members, Duration limit) {
    Crowd crowd(GetParam());
    crowd.join(members - 1);
    crowd.world.run_for(5s);
    const std::uint64_t before = crowd.view().number();
    const Members voters = crowd.voters();
    for (std::size_t member = 1; crowd.running().size() > members - count; ++member) {
      if (!voters.contains(member)) crowd.world.crash(member);
    }
    EXPECT_TRUE(crowd.agrees(limit));
    EXPECT_EQ(crowd.view().number(), before + 1);
  }
};

TEST_P(QuickViews, ACrashAmongFiveIsAgreedInMilliseconds) {
  crash_followers(1, 5, 36ms);
}

TEST_P(QuickViews, TenCrashesAmongTwentyMakeOneView) {
  crash_followers(10, 20, 1s);
}

TEST_P(QuickViews, ACrashIsProvenSoonIfTheFirstPingsAreNotRefused) {
  Crowd crowd(GetParam());
  crowd.join(9);
  crowd.world.run_for(5s);
  World& world = crowd.world.world();
  world.set_loss(WholeCluster::host(9), {.in = 1, .scope = LossScope::datagrams});
  crowd.world.crash(9);
  world.run_for(1500us);
  world.set_loss(WholeCluster::host(9), {});
  EXPECT_TRUE(crowd.meets(12ms));
}

INSTANTIATE_TEST_SUITE_P(Seeds, QuickViews, testing::Range<std::uint64_t>(1, 9));

}  // namespace
}  // namespace rollcall::sim::agreement
