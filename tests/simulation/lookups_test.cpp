// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>

#include "lab/sim/agreement/trial.hpp"
#include "objections_test.hpp"
#include "protocol/gossip/facts/tags.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "simulation_test.hpp"

/// What members say about services while agents restart.
namespace rollcall::sim::agreement {
namespace {

class Lookups : public testing::Test {
 protected:
  explicit Lookups(const Tags& tags = WholeOptions().tags, std::uint64_t seed = 1)
      : trial_({.seed = seed, .members = 5, .voter_replace_after = 30s, .tags = tags},
               {.clients = 0, .groups = 1}) {}

  void SetUp() override {
    trial_.begin();
    ASSERT_TRUE(world_.run_until([this] { return trial_.missing().empty(); }, 20s));
    world_.run_for(15s);
  }

  /// How many others offer the services of that member.
  [[nodiscard]] std::size_t offering(std::size_t owner) const {
    std::size_t count = 0;
    for (std::size_t other = 0; other < world_.size(); ++other) {
      if (other == owner) continue;
      const member::LocalMember& local = world_.local(other);
      const gossip::Slot slot = local.node().members().find(world_.name(owner)).value();
      if (local.restarting().contains(slot) ||
          !member::services_of(local.node().members(), slot).empty()) {
        ++count;
      }
    }
    return count;
  }
  void leave_for_restart(std::size_t member) {
    world_.command(member, member::PlanRestart{});
    world_.leave(member);
  }

  CheckedTrial trial_;
  WholeCluster& world_ = trial_.world();
};

TEST_F(Lookups, AnAgentWhoseNetworkComesLateSaysNothingUntilThen) {
  world_.partition({4});
  world_.restart(4);
  EXPECT_FALSE(world_.run_until([this] { return world_.answers_lookups(4); }, 2min));
  world_.mend_network();
  EXPECT_TRUE(world_.run_until([this] { return world_.answers_lookups(4); }, 35s));
  world_.run_for(5s);
}

TEST_F(Lookups, ARollingRestartNeverHidesAService) {
  for (std::size_t owner = 0; owner < world_.size(); ++owner) {
    const auto is_missed = [&] { return offering(owner) < world_.size() - 1; };
    leave_for_restart(owner);
    EXPECT_FALSE(world_.run_until(is_missed, 8s));
    ASSERT_FALSE(world_.is_running(owner));
    world_.start(owner);
    EXPECT_FALSE(world_.run_until(is_missed, 40s));
  }
}

TEST_F(Lookups, ServicesOfAnAgentThatDoesNotComeBackGoAfterThirtySeconds) {
  leave_for_restart(4);
  world_.run_for(29s);
  EXPECT_EQ(offering(4), 4U);
  world_.run_for(3s);
  EXPECT_EQ(offering(4), 0U);
}

TEST_F(Lookups, ACrashOrALeaveRightAfterARestartRemovesServicesAtOnce) {
  for (const bool is_crash : {true, false}) {
    leave_for_restart(4);
    world_.run_for(4s);
    world_.start(4);
    world_.run_for(2s);
    is_crash ? world_.crash(4) : world_.leave(4);
    world_.run_for(2s);
    EXPECT_EQ(offering(4), 0U);
    world_.heal();
    world_.run_for(15s);
  }
}

TEST_F(Lookups, AnAgentThatStartsDuringAnothersRestartWaitsForIt) {
  leave_for_restart(4);
  world_.run_for(4s);
  world_.restart(3);
  EXPECT_FALSE(world_.run_until([this] { return world_.answers_lookups(3); }, 5s));
  world_.start(4);
  EXPECT_TRUE(world_.run_until([this] { return world_.answers_lookups(3); }, 2s));
}

/// Many short runs: the checkers read a cluster's whole history again and again, so the cost of a
/// run grows with the square of its length.
class LookupsBySeed : public Lookups, public testing::WithParamInterface<std::uint64_t> {
 protected:
  LookupsBySeed() : Lookups(WholeOptions().tags, GetParam()) {}
};

TEST_P(LookupsBySeed, AgentsThatRestartTogetherDoNotTakeEachOtherForTheCluster) {
  // Whom each of them reaches first is chance.
  for (int restarts = 0; restarts < 10; ++restarts) {
    for (const std::size_t member : {0U, 1U, 2U}) world_.crash(member);
    world_.run_for(20s);
    world_.heal();
    world_.run_for(15s);
    ASSERT_TRUE(world_.answers_lookups(0));
  }
}

TEST_P(LookupsBySeed, AgentsThatReachEachOtherFirstWaitForTheRest) {
  for (const std::size_t member : {0U, 1U, 2U}) world_.crash(member);
  world_.run_for(20s);
  world_.partition({0, 1, 2});
  for (const std::size_t member : {0U, 1U, 2U}) world_.start(member);
  const auto answers = [this] { return world_.answers_lookups(0); };

  EXPECT_FALSE(world_.run_until(answers, 500ms));
  ASSERT_EQ(world_.local(0).node().members().live_count(), 3U);
  world_.mend_network();
  EXPECT_TRUE(world_.run_until(answers, 5s));
  EXPECT_EQ(world_.local(0).node().members().live_count(), 5U);
}

INSTANTIATE_TEST_SUITE_P(Seeds, LookupsBySeed, testing::ValuesIn(seeds(30)), seed_name);

/// Lookups filter by a member's tags. Those that its record has no room for travel apart.
class LookupsByTags : public Lookups {
 protected:
  static constexpr std::size_t owner = 4;

  LookupsByTags() : Lookups(many_tags()) {}

  static Tags many_tags() {
    Tags tags;
    for (int gpu = 0; gpu < 100; ++gpu) tags["nvidia.com/gpu-" + std::to_string(gpu)] = "A100";
    return tags;
  }
  /// Whether the member answers with only some of the owner's tags at any moment of that time.
  bool misses_tags(std::size_t member, Duration time) {
    const Tags all = many_tags();
    const auto misses = [&] {
      if (!world_.answers_lookups(member)) return false;
      const gossip::MemberTable& members = world_.local(member).node().members();
      const gossip::Slot slot = members.find(world_.name(owner)).value();
      return gossip::user_tags_of(members, slot) != all;
    };
    return world_.world().run_until(misses, time, 500us);
  }
};

TEST_F(LookupsByTags, AnAgentThatStartsWaitsForAllOfThem) {
  for (int restarts = 0; restarts < 50; ++restarts) {
    leave_for_restart(owner);
    world_.run_for(4s);
    world_.restart(3);
    world_.run_for(1s + restarts * 500us);  // It looks every 25 ms whether it knows enough.
    world_.start(owner);
    ASSERT_FALSE(misses_tags(3, 1s)) << "restart " << restarts;
    ASSERT_TRUE(world_.answers_lookups(3));
  }
}

TEST_F(LookupsByTags, APlannedRestartHidesNoneOfThem) {
  leave_for_restart(owner);
  EXPECT_FALSE(misses_tags(3, 4s));
  ASSERT_FALSE(world_.is_running(owner));
  world_.start(owner);
  EXPECT_FALSE(misses_tags(3, 5s));
  EXPECT_THAT(world_.local(3).restarting(), testing::IsEmpty());
}

}  // namespace
}  // namespace rollcall::sim::agreement
