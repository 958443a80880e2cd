// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/version_keeper.hpp"

#include <gtest/gtest.h>

#include "protocol/consensus/coordinator/agreement_world_test.hpp"
#include "protocol/registry/frozen/marks.hpp"

namespace rollcall::consensus {
namespace {

using registry::candidate;

/// Virtual time is the wall clock too.
class VersionsTest : public testing::Test {
 protected:
  explicit VersionsTest(bool is_before_switch = true)
      : world_({.is_before_switch = is_before_switch}) {
    world_.lead("m00"_host);
    world_.run(1s);
  }
  ~VersionsTest() override { world_.check(); }

  void upgrade(const std::string& member) {
    world_.peers.at(member).knows_version_7 = true;
    world_.tell_peers();
  }
  void upgrade_all() {
    for (const auto& [name, host] : world_.hosts) upgrade(name);
  }
  [[nodiscard]] bool has_switched() const { return world_.registry("m01"_host).has_version_7(); }

  void join(const std::string& id, Duration ttl = 1h) {
    world_.join_with_origin("m02"_host, {"jobs", candidate(id, "", ttl)});
    world_.run(10ms);
  }
  void submit(registry::Action action) {
    world_.submit("m02"_host, std::move(action));
    world_.run(10ms);
  }
  void release(const std::string& id) {
    submit(registry::Dismiss{{"jobs", id}, registry::Dismiss::Reason::released});
  }
  /// In whole seconds; -1 if it does not hold.
  [[nodiscard]] std::int64_t held(const std::string& id) const {
    const registry::Group& group = *world_.registry("m01"_host).find("jobs");
    const auto since = group.held_since(*group.find(id));
    return since ? (world_.now.time_since_epoch() - since->time_since_epoch()) / 1s : -1;
  }

  AgreementWorld world_;
};

TEST_F(VersionsTest, SwitchOnceEveryMemberCanApplyIt) {
  upgrade("m00"_host);
  upgrade("m01"_host);
  world_.run(1h);
  EXPECT_FALSE(has_switched());

  upgrade("m02"_host);
  world_.run(10ms);

  EXPECT_TRUE(has_switched());
}

TEST_F(VersionsTest, WaitForAnOldMemberThatIsDownButNotForEver) {
  upgrade("m00"_host);
  upgrade("m01"_host);
  world_.kill("m02"_host);
  world_.tell_peers();

  world_.run(VersionKeeper::absent_wait - 1s);
  EXPECT_FALSE(has_switched());
  world_.run(10s);
  EXPECT_TRUE(has_switched());
}

TEST_F(VersionsTest, DoNotWaitForAMemberThatHasLeftForGood) {
  upgrade("m00"_host);
  upgrade("m01"_host);
  world_.peers.at("m02"_host).state = Peer::State::left;
  world_.peers.at("m02"_host).was_forced_out = true;
  world_.tell_peers();
  world_.run(1s);

  EXPECT_TRUE(has_switched());
}

TEST_F(VersionsTest, AreSwitchedByTheNextLeaderIfTheProposalIsLost) {
  world_.is_deaf = true;
  upgrade_all();
  world_.run(100ms);
  ASSERT_FALSE(has_switched());

  world_.is_deaf = false;
  world_.lead("m01"_host);
  world_.run(10ms);

  EXPECT_TRUE(has_switched());
}

TEST_F(VersionsTest, RepeatAJoinThatTheSwitchHasOvertaken) {
  world_.lose_next = 1;
  const RequestToken token = world_.join("m02"_host, "jobs", candidate("a", "first"));

  upgrade_all();
  world_.run(2s);

  EXPECT_EQ(world_.answer(token), "done");
  EXPECT_EQ(world_.registry("m01"_host).find("jobs")->leader()->spec.claim(), "first");
}

TEST_F(VersionsTest, KeepTheTimeOfAHandOverThroughANewLeaderAndTheSwitch) {
  for (const std::string& id : {"a"_id, "b"_id}) join(id);
  world_.run(60s);
  release("a"_id);

  world_.lead_nobody();
  world_.run(20s);
  world_.lead("m01"_host);
  world_.run(2s);
  upgrade_all();
  world_.run(1s);

  EXPECT_TRUE(has_switched());
  EXPECT_EQ(held("b"_id), 23);
}

TEST_F(VersionsTest, KeepTheTimeOfAHandOverJustBeforeTheSwitch) {
  for (const std::string& id : {"a"_id, "b"_id}) join(id);
  world_.run(60s);
  release("a"_id);

  upgrade_all();
  world_.run(3s);

  EXPECT_EQ(held("b"_id), 3);
}

TEST_F(VersionsTest, CostABusyLockNoMarksAndLeaveNoneBehind) {
  const std::size_t before = world_.proposals;
  join("worker-0");
  for (int turn = 1; turn <= 200; ++turn) {
    join("worker-" + std::to_string(turn));
    release("worker-" + std::to_string(turn - 1));
  }
  EXPECT_EQ(world_.proposals - before, 401U);

  world_.run(2s);
  const auto* const marks = world_.registry("m01"_host).find(registry::frozen::turns_group);
  EXPECT_EQ(marks->size(), 1U);
  release("worker-200");
  world_.run(2s);
  EXPECT_EQ(marks->size(), 0U);
}

// NOLINTNEXTLINE(misc-multiple-inheritance): that is how a fixture gets a parameter
class EitherVersionTest : public VersionsTest, public testing::WithParamInterface<bool> {
 protected:
  EitherVersionTest() : VersionsTest(GetParam()) {}
};

INSTANTIATE_TEST_SUITE_P(BeforeSwitch, EitherVersionTest, testing::Bool());

TEST_P(EitherVersionTest, LetsADrainedLeaseRunOutAndNotEndEarly) {
  join("a"_id, 4s);
  submit(registry::Drain{{"jobs", "a"_id}});
  world_.lead("m01"_host);

  for (int i = 0; i < 7; ++i) {
    const auto renewal = world_.heartbeat("m02"_host, "jobs", "a"_id);
    world_.run(500ms);
    EXPECT_EQ(world_.answer(renewal), "expiring");
    EXPECT_TRUE(world_.holds("m01"_host, "jobs", "a"_id));
  }
  world_.run(3s);

  EXPECT_FALSE(world_.holds("m01"_host, "jobs", "a"_id));
}

TEST_P(EitherVersionTest, GivesOnlyOneOfSeveralClaimsAtTheSameMomentAnEffect) {
  const registry::Registry& registry = world_.registry("m00"_host);
  for (const int election : {1, 2, 3}) {
    std::map<std::string, RequestToken> tokens;
    for (const std::size_t agent : {1U, 2U, 2U, 0U}) {
      const std::string claim = std::to_string(election) + "-" + std::to_string(tokens.size());
      tokens[claim] = world_.join(AgreementWorld::name(agent), "jobs", candidate("primary", claim));
    }
    world_.run(1s);

    const auto winner = registry.find("jobs")->leader()->spec.claim();
    for (const auto& [claim, token] : tokens) {
      EXPECT_EQ(world_.answer(token), claim == winner ? "done" : "id-in-use") << claim;
    }
    release("primary");
  }

  EXPECT_EQ(registry.find("jobs")->number(), 6U) << "three joins and three leaves";
}

TEST_P(EitherVersionTest, EndsALeaseThatIsRenewedMeanwhile) {
  join("a"_id);
  world_.lose_next = 1;
  release("a"_id);
  join("a"_id);

  world_.run(2s);

  EXPECT_FALSE(world_.holds("m01"_host, "jobs", "a"_id));
}

TEST_P(EitherVersionTest, DatesATurnFromTheEndOfAnOutage) {
  for (const std::string& id : {"a"_id, "b"_id}) join(id);
  world_.lead_nobody();
  world_.run(10ms);
  release("a"_id);
  world_.run(4s);

  world_.lead("m01"_host);
  world_.run(500ms);

  EXPECT_EQ(held("b"_id), 0);
}

}  // namespace
}  // namespace rollcall::consensus
