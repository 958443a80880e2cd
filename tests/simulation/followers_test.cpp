// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Followers that came while there was one voter, and that nobody has used since.
class IdleFollowers : public testing::Test, public LogScript {
 protected:
  static constexpr std::size_t followers = 30;

  explicit IdleFollowers(Duration distance = {})
      : LogScript({.snapshot_entries = 2048,
                   .trailing_entries = 16'384,
                   .distance = distance,
                   .has_real_limits = true}) {}

  void SetUp() override {
    start({.begins_alone = true});
    for (std::size_t i = 0; i < followers; ++i) start({.never_votes = true});
    ASSERT_TRUE(converges());
    start();
    start();
    ASSERT_TRUE(gets_voters({0, followers + 1, followers + 2}));
    world.run_for(60s);
  }

  void write_twenty_a_second(int count) {
    for (int i = 0; i < count; ++i) {
      const Instant next = world.now() + 50ms;
      ASSERT_TRUE(write(0));
      world.run_for(next - world.now());
    }
  }
  [[nodiscard]] std::uint64_t lag_of(std::size_t member) const {
    return status(0).applied - status(member).applied;
  }
  /// Returns when the follower lacks some writes.
  void leave_behind(std::size_t member) {
    write_twenty_a_second(40);
    for (int i = 0; i < 20 && lag_of(member) != 2; ++i) write_twenty_a_second(1);
    ASSERT_EQ(lag_of(member), 2U);
  }
  [[nodiscard]] std::size_t source_of(std::size_t member) const {
    return world.find(world.log(member)->replica().source()).value();
  }
};

TEST_F(IdleFollowers, PayLessThanHalfAPacketForAWrite) {
  write_twenty_a_second(40);
  const auto before = world.world().fabric().cost().packets;
  write_twenty_a_second(200);
  // This includes what the voters send each other.
  EXPECT_LE(world.world().fabric().cost().packets - before, 200 * world.size() / 2);
  for (std::size_t member = 1; member <= followers; ++member) EXPECT_TRUE(is_ready(member));
  EXPECT_TRUE(converges(1100ms));
}

TEST_F(IdleFollowers, PayNoMoreForAForeignWriteWhenTheyUseOtherGroups) {
  write_twenty_a_second(40);
  for (std::size_t member = 1; member <= followers; ++member) {
    world.log(member)->attend(consensus::topic_of("config"));
    world.log(member)->heartbeat({"nightly-backup", world.name(member)}, 1s, [](const auto&) {});
  }
  write_twenty_a_second(20);
  const auto before = world.world().fabric().cost().packets;
  write_twenty_a_second(200);
  EXPECT_LE(world.world().fabric().cost().packets - before, 200 * world.size() / 2);
}

TEST_F(IdleFollowers, GetEveryKindOfWriteToTheirOwnGroupAtOnce) {
  const registry::MemberSpec spec{.id = "billing-7f9c4d-x2k8p"};
  const std::vector<registry::Action> writes = {
      registry::Join{"config", spec},
      registry::Leave{"config", spec.id, {}},
      registry::Dismiss{{"config", spec.id}, registry::Dismiss::Reason::released},
      registry::Drain{{"config", spec.id}, ""},
      registry::SetMeta{{"config", spec.id, 1}, {}},
      registry::ReportLapse{{"config", spec.id}},
      registry::ReleaseShards{"config", spec.id, {{1, 1}}},
      registry::SetWorker{{"config", spec.id}},
      registry::Join{"auto", spec}};
  for (const registry::Action& action : writes) {
    world.log(1)->attend(consensus::topic_of("config"));
    leave_behind(1);
    world.log(0)->submit(action, 1s, [](const auto&) {});
    world.run_for(20ms);
    EXPECT_EQ(lag_of(1), 0U) << action.index();
  }
}

TEST_F(IdleFollowers, GetAnExpiryInTheirOwnGroupAtOnce) {
  world.log(0)->submit(registry::Join{"config", {.id = "billing", .ttl = 10s}}, 1s,
                       [](const auto&) {});
  const auto is_there = [this](std::size_t member) {
    return world.log(member)->registry().find_member({"config", "billing"}) != nullptr;
  };
  write_twenty_a_second(40);
  ASSERT_TRUE(is_there(1));
  for (int i = 0; i < 400 && is_there(0); ++i) {
    world.log(1)->attend(consensus::topic_of("config"));
    write_twenty_a_second(1);
  }
  world.run_for(20ms);
  EXPECT_FALSE(is_there(1));
}

TEST_F(IdleFollowers, ReadLinearizablyWithoutDelay) {
  leave_behind(1);
  bool is_read = false;
  world.log(1)->read(1s, [&](const auto& result) { is_read = result.has_value(); });
  EXPECT_TRUE(soon([&] { return is_read; }, 20ms));
  leave_behind(1);
}

TEST_F(IdleFollowers, GetRareWritesAtOnce) {
  for (int i = 0; i < 40; ++i) {
    ASSERT_TRUE(write(0));
    ASSERT_TRUE(converges(20ms));
    world.run_for(600ms);
  }
}

TEST_F(IdleFollowers, CatchUpForAReaderAndThenStayFresh) {
  leave_behind(1);
  world.log(1)->attend();
  ASSERT_TRUE(soon([this] { return !world.log(1)->replica().is_catching_up(); }, 10ms));
  for (int i = 0; i < 100; ++i) {
    ASSERT_EQ(lag_of(1), 0U);
    write_twenty_a_second(1);
  }
}

TEST_F(IdleFollowers, CatchUpFromAnotherVoterIfTheirsIsSilent) {
  leave_behind(1);
  world.cut(source_of(1), 1);
  world.log(1)->attend();
  ASSERT_TRUE(soon([this] { return !world.log(1)->replica().is_catching_up(); }, 300ms));
  EXPECT_EQ(lag_of(1), 0U);
}

TEST_F(IdleFollowers, KeepAReaderWaitingForASecondAtMost) {
  leave_behind(1);
  world.partition({1});
  world.log(1)->attend();
  EXPECT_TRUE(soon([this] { return !world.log(1)->replica().is_catching_up(); }, 1010ms));
  EXPECT_GT(status(1).stale_for, 0s);
}

TEST_F(IdleFollowers, WriteWithoutDelay) {
  leave_behind(1);
  EXPECT_TRUE(write(1, 1, 30ms));
}

TEST_F(IdleFollowers, GetViewsOfTheClusterAtOnce) {
  leave_behind(1);
  const std::uint64_t view = world.log(0)->registry().cluster().number();
  world.crash(2);
  ASSERT_TRUE(soon([&] { return world.log(0)->registry().cluster().number() > view; }));
  EXPECT_TRUE(converges(20ms));
}

TEST_F(IdleFollowers, DoNotWaitForASilentSourceToSeeTheirWrite) {
  std::size_t member = 1;
  while (source_of(member) == world.leader()) ++member;
  ASSERT_TRUE(write(member));
  world.crash(source_of(member), Death::host);
  EXPECT_TRUE(write(member, 1, 250ms));
}

TEST_F(IdleFollowers, SpreadOverTheVoters) {
  std::map<std::size_t, std::size_t> served;
  for (std::size_t member = 1; member <= followers; ++member) ++served[source_of(member)];
  for (const std::size_t voter : voters()) EXPECT_GE(served[voter], followers / 6);
}

class DistantFollowers : public IdleFollowers {
 protected:
  DistantFollowers() : IdleFollowers(30ms) {}
};

TEST_F(DistantFollowers, FetchFromTheVoterAtTheirSite) {
  world.run_for(60s);
  for (std::size_t member = 1; member <= followers; ++member) {
    EXPECT_EQ(source_of(member) % 3, member % 3) << member;
  }
}

}  // namespace
}  // namespace rollcall::sim::agreement
