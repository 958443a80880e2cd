// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Leases from end to end: the clients' Election, as `group lead` and Candidate use it, with
// whole members whose clocks drift.
#include <memory>
#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"
#include "lease_client_test.hpp"
#include "log_script_test.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Three voters; a holder and a successor at two of them. With an odd seed, the holder's member
/// leads the log.
class Leases : public testing::TestWithParam<std::uint64_t> {
 protected:
  void SetUp() override {
    for (int member = 0; member < 3; ++member) script_.start({.begins_alone = member == 0});
    ASSERT_TRUE(script_.gets_voters({0, 1, 2}) && script_.converges());
    const std::size_t first = (world_.leader().value() + 1 + GetParam() % 2 * 2) % 3;
    LeaseClient::Options options{.agents = {first}, .id = "a"_id};
    if (has_second_agent_) options.agents.push_back((first + 2) % 3);
    holder_.emplace(script_, options);
    ASSERT_TRUE(script_.soon([&] {
      holder_->step();
      return holder_->token() != 0;
    }));
    token_ = holder_->token();
    successor_.emplace(script_, LeaseClient::Options{{(first + 1) % 3}, successor_id_, 1});
    const bool can_join = successor_id_ != holder_->id();
    ASSERT_EQ(run_until([&] { return successor_->is_held(); }, 1s), can_join);
    // So that each seed meets another moment between two heartbeats.
    run_for(1ms * Prng(GetParam()).below(5000));
  }
  void TearDown() override {
    EXPECT_EQ(script_.checkers.text(), "");
    EXPECT_TRUE(holder_ && holder_->failed_claims() == 0);
    EXPECT_TRUE(successor_ && successor_->failed_claims() == 0);
  }

  /// Both clients work meanwhile, and may never lead together.
  bool run_until(const std::function<bool()>& condition, Duration limit) {
    const auto step = [&] {
      if (holder_runs_) holder_->step();
      successor_->step();
      EXPECT_FALSE(holder_->token() != 0 && successor_->token() != 0) << "both lead";
      return HasFailure() || condition();
    };
    return script_.soon(step, limit);
  }
  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }
  /// A new leader of the log counts every lease anew, so that may take an election more.
  void expect_succession() {
    EXPECT_TRUE(run_until([&] { return successor_->token() != 0; }, lease_time + 3s));
    EXPECT_GT(successor_->token(), token_);
  }
  [[nodiscard]] const registry::Group& group() const {
    return *world_.log(successor_->agent())->registry().find(leased_group);
  }

  [[nodiscard]] std::optional<registry::Heartbeat> heartbeat(std::size_t agent,
                                                             const std::string& id) {
    const auto result = std::make_shared<std::optional<registry::Heartbeat>>();
    world_.log(agent)->heartbeat({std::string(leased_group), id}, 1s, [result](const auto& answer) {
      if (answer) *result = *answer;
    });
    run_until([&] { return result->has_value(); }, 1s);
    return *result;
  }

  LogScript script_{{.seed = GetParam(), .voter_replace_after = 60s, .drift_ppm_max = 10'000}};
  WholeCluster& world_ = script_.world;
  std::optional<LeaseClient> holder_;
  std::optional<LeaseClient> successor_;
  std::string successor_id_ = "b"_id;
  bool has_second_agent_ = false;
  bool holder_runs_ = true;
  std::uint64_t token_ = 0;
};

TEST_P(Leases, LastWhileTheyAreRenewed) {
  EXPECT_FALSE(run_until([&] { return holder_->token() != token_; }, 6 * lease_time));

  EXPECT_EQ(group().size(), 2U);
}

TEST_P(Leases, RunOutSoonAfterTheHolderHasStoppedLeading) {
  holder_runs_ = false;

  ASSERT_TRUE(run_until([&] { return holder_->token() == 0; }, lease_time));
  EXPECT_EQ(group().size(), 2U);
  // The clock of the log's leader may be slow by a hundredth.
  const Duration limit = LeaseTerms{lease_time}.margin() + lease_time / 100 + 50ms;
  EXPECT_TRUE(run_until([&] { return successor_->token() > token_; }, limit));

  EXPECT_EQ(registry::to_text(group().cause()), "expired");
  EXPECT_EQ(group().find(holder_->id()), nullptr);
  EXPECT_EQ(heartbeat(holder_->agent(), holder_->id()), registry::Heartbeat::no_such_lease);
}

TEST_P(Leases, AreRenewedThroughAnyMember) {
  holder_runs_ = false;

  for (std::size_t round = 0; round < 12; ++round) {
    EXPECT_EQ(heartbeat(round % 3, holder_->id()), registry::Heartbeat::renewed);
    run_for(lease_time * 3 / 4);
  }

  EXPECT_EQ(group().size(), 2U);
}

TEST_P(Leases, OutliveACrashOfTheThirdVoter) {
  world_.crash((successor_->agent() + 1) % 3);

  EXPECT_FALSE(run_until([&] { return holder_->token() != token_; }, 3 * lease_time));
}

TEST_P(Leases, PassOnWhenTheHoldersMemberCrashes) {
  world_.crash(holder_->agent());

  expect_succession();
}

TEST_P(Leases, PassOnWhenTheHoldersMemberIsCutOff) {
  world_.partition({holder_->agent()});

  expect_succession();
}

TEST_P(Leases, AreNotRenewedByAMemberThatWakesFromAPause) {
  world_.pause(holder_->agent());
  expect_succession();

  world_.resume(holder_->agent());

  EXPECT_TRUE(run_until([&] { return !holder_->is_held(); }, lease_time));
  EXPECT_GT(successor_->token(), token_);
}

TEST_P(Leases, DoNotRunOutWhileAllVotersArePaused) {
  const std::uint64_t view = group().number();
  for (std::size_t member = 0; member < 3; ++member) world_.pause(member);
  world_.run_for(lease_time * 3 / 2);

  for (std::size_t member = 0; member < 3; ++member) world_.resume(member);
  world_.run_for(lease_time / 2);

  EXPECT_EQ(heartbeat(holder_->agent(), holder_->id()), registry::Heartbeat::renewed);
  EXPECT_EQ(group().number(), view);
}

/// The holder knows a second agent.
class LeasesAtTwoAgents : public Leases {
 protected:
  LeasesAtTwoAgents() { has_second_agent_ = true; }
};

TEST_P(LeasesAtTwoAgents, OutliveTheFirstAgentAndReturnToIt) {
  const std::size_t first = holder_->agent();
  const auto has_lost_token = [&] { return holder_->token() != token_; };
  if (GetParam() % 3 == 0) world_.crash(first);
  if (GetParam() % 3 == 1) world_.pause(first);
  if (GetParam() % 3 == 2) world_.partition({first});

  EXPECT_FALSE(run_until(has_lost_token, 2 * lease_time));
  world_.heal();
  EXPECT_FALSE(run_until(has_lost_token, 2 * lease_time));

  EXPECT_EQ(holder_->agent(), first);
}

/// The successor is a second run of the holder's program.
class LeasesOfOneId : public Leases {
 protected:
  LeasesOfOneId() { successor_id_ = "a"_id; }
};

TEST_P(LeasesOfOneId, AreWaitedForWhileTheFirstRunLives) {
  EXPECT_FALSE(run_until([&] { return successor_->is_held(); }, 3 * lease_time));

  EXPECT_EQ(holder_->token(), token_);
}

TEST_P(LeasesOfOneId, PassOnWhenThatOfTheFirstRunHasExpired) {
  holder_runs_ = false;

  expect_succession();

  EXPECT_EQ(successor_->token(), token_ + 2) << "one view for the expiry, one for the join";
}

/// No election gives the leases their time again here. The client joins, and falls silent.
class LeasesOfOneVoter : public testing::TestWithParam<std::uint64_t> {
 protected:
  void SetUp() override {
    script_.start({.begins_alone = true});
    ASSERT_TRUE(script_.gets_voters({0}) && script_.converges());
    ASSERT_TRUE(script_.soon([&] {
      client_.step();
      return client_.token() != 0;
    }));
    ASSERT_EQ(client_.failed_claims(), 0);
  }

  void pause_for(Duration time) {
    script_.world.pause(0);
    script_.world.run_for(time);
    script_.world.resume(0);
  }
  bool expires_within(Duration limit) {
    return script_.soon(
        [&] { return script_.world.log(0)->registry().find(leased_group)->size() == 0; }, limit);
  }

  LogScript script_{{.seed = GetParam()}};
  LeaseClient client_{script_, {{0}, "a"_id}};
};

TEST_P(LeasesOfOneVoter, DoNotRunOutWhileItIsPaused) {
  pause_for(lease_time * 3 / 2);

  EXPECT_FALSE(expires_within(lease_time - 10ms));
  EXPECT_TRUE(expires_within(100ms));
}

TEST_P(LeasesOfOneVoter, RunOutAlthoughItIsPausedAgainAndAgain) {
  Prng prng(GetParam());
  const Duration paused = 300ms + 1ms * prng.below(4000);
  const Instant limit = script_.world.now() + 4 * lease_time + 20s + 2 * paused;

  while (!expires_within(20ms) && script_.world.now() < limit) pause_for(paused);

  EXPECT_LT(script_.world.now(), limit);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Leases, testing::ValuesIn(seeds(10)), seed_name);
INSTANTIATE_TEST_SUITE_P(Seeds, LeasesAtTwoAgents, testing::ValuesIn(seeds(6)), seed_name);
INSTANTIATE_TEST_SUITE_P(Seeds, LeasesOfOneId, testing::ValuesIn(seeds(10)), seed_name);
INSTANTIATE_TEST_SUITE_P(Seeds, LeasesOfOneVoter, testing::ValuesIn(seeds(10)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
