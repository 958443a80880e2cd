// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <deque>

#include <gtest/gtest.h>

#include "base/samples.hpp"
#include "client_process_test.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Nine hosts with three voters. Each has a program that holds a lease of 1.5 s.
class ShortLeases : public testing::TestWithParam<std::uint64_t>, public LogScript {
 protected:
  static constexpr std::size_t hosts = 9;

  ShortLeases()
      : LogScript({.seed = GetParam(), .voter_replace_after = 30s, .has_real_limits = true}) {}

  void SetUp() override {
    for (std::size_t host = 0; host < hosts; ++host) {
      start({.begins_alone = host == 0, .never_votes = host >= 3});
    }
    ASSERT_TRUE(gets_voters({0, 1, 2}));
    world.run_for(5s);
    for (std::size_t host = 0; host < hosts; ++host) {
      clients_.emplace_back(*this, std::vector{host}, host);
      holders_.push_back(stand(host, host));
    }
    run_for(1s);
  }
  std::shared_ptr<election::Candidacy> stand(std::size_t host, std::size_t job) {
    return clients_[host].stand(
        {.group = "job-" + std::to_string(job), .id = sample::client_id(host), .ttl = 1500ms});
  }
  void run_for(Duration time) {
    for (const Instant end = world.now() + time; world.now() < end; world.run_for(5ms)) {
      for (std::size_t host = 0; host < hosts; ++host) {
        if (world.is_running(host)) clients_[host].step();
      }
    }
  }

  testing::AssertionResult all_hold_for(Duration time) {
    for (const Instant end = world.now() + time; world.now() < end; run_for(5ms)) {
      for (std::size_t host = 0; host < hosts; ++host) {
        if (!world.is_running(host) || holders_[host]->take_token(world.now()) != 0) continue;
        return testing::AssertionFailure() << "host " << host << " has lost its lease";
      }
    }
    return testing::AssertionSuccess();
  }

  std::deque<ClientProcess> clients_;
  std::vector<std::shared_ptr<election::Candidacy>> holders_;
};

TEST_P(ShortLeases, SurviveTheRaftLeadersHostWhoseJobMovesWithinTwoSeconds) {
  const std::size_t lost = world.leader().value_or(0);
  const auto successor = stand(3 + (GetParam() % 6), lost);
  run_for(Prng(GetParam()).between(500ms, 1500ms));

  world.crash(lost, Death::host);

  EXPECT_TRUE(all_hold_for(2200ms));
  EXPECT_NE(successor->take_token(world.now()), 0U);
}

INSTANTIATE_TEST_SUITE_P(Seeds, ShortLeases, testing::ValuesIn(seeds(100)), seed_name);

class ShortLeasesWithoutAVote : public ShortLeases {};

TEST_P(ShortLeasesWithoutAVote, SurviveACutLinkToTheRaftLeader) {
  const std::size_t leader = world.leader().value_or(0);
  run_for(Prng(GetParam()).between({}, 1s));

  for (std::size_t host = 3; host < hosts; ++host) {
    if (GetParam() % 3 != 0) world.cut(host, leader);
    if (GetParam() % 3 != 1) world.cut(leader, host);
  }

  EXPECT_TRUE(all_hold_for(6s));
}

INSTANTIATE_TEST_SUITE_P(Seeds, ShortLeasesWithoutAVote, testing::ValuesIn(seeds(12)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
