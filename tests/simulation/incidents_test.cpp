// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// What agents log of outages, elections, voters and detours (docs/metrics.md).
#include <gmock/gmock.h>

#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

/// Three voters and a member without a vote, all idle. The parameter is the seed.
class LoggedIncidents : public testing::TestWithParam<std::uint64_t>, public LogScript {
 protected:
  using Kind = member::Incident::Kind;
  static constexpr std::size_t size = 4;
  static constexpr std::size_t follower = 3;

  LoggedIncidents() : LogScript({.seed = GetParam(), .voter_replace_after = 10min}) {}
  void SetUp() override {
    start({.begins_alone = true});
    start();
    start();
    ASSERT_TRUE(gets_voters({0, 1, 2}));
    start();
    world.run_for(30s);
    ASSERT_TRUE(converges());
  }

  [[nodiscard]] member::Incidents found(std::size_t at, Kind kind) const {
    member::Incidents all = world.log(at)->incidents();
    std::erase_if(all, [kind](const member::Incident& one) { return one.kind != kind; });
    return all;
  }
};

TEST_P(LoggedIncidents, AQuietClusterHasOnlyItsFirstElection) {
  world.run_for(10min);

  for (std::size_t at = 0; at < size; ++at) {
    EXPECT_EQ(world.log(at)->incidents().size(), 1U) << world.name(at);
    EXPECT_EQ(found(at, Kind::election).size(), 1U) << world.name(at);
  }
}

TEST_P(LoggedIncidents, EveryMemberHasALostMajorityOnceWithItsLength) {
  for (std::size_t from = 0; from < follower; ++from) {
    for (std::size_t to = 0; to < follower; ++to) {
      if (from != to) world.cut(from, to);
    }
  }
  world.run_for(15s);
  world.mend_network();
  world.run_for(30s);

  for (std::size_t at = 0; at < size; ++at) {
    EXPECT_EQ(found(at, Kind::outage_began).size(), 1U) << world.name(at);
    const member::Incidents ends = found(at, Kind::outage_ended);
    ASSERT_EQ(ends.size(), 1U) << world.name(at);
    EXPECT_GT(ends[0].length, 13s) << world.name(at);
    EXPECT_LT(ends[0].length, 22s) << world.name(at);
  }
}

TEST_P(LoggedIncidents, ACrashedLeaderIsAnElectionAndAMissingVoter) {
  const std::size_t first = world.leader().value();
  world.crash(first);
  world.run_for(10s);

  const std::size_t second = world.leader().value();
  for (std::size_t at = 0; at < size; ++at) {
    if (at == first) continue;
    EXPECT_EQ(found(at, Kind::election).back().leader, world.name(second));
    EXPECT_EQ(found(at, Kind::election).back().term, status(second).term);
    EXPECT_THAT(found(at, Kind::detour_began), testing::IsEmpty());
    EXPECT_EQ(found(at, Kind::voters_missing).size(), at == second ? 1U : 0U);
  }
}

TEST_P(LoggedIncidents, ACutLinkToTheLeaderIsADetour) {
  const std::size_t first = world.leader().value();
  const std::size_t voter = (first + 1) % 3;
  world.cut(voter, first);
  world.cut(first, voter);
  world.run_for(10s);
  const auto is_read = std::make_shared<bool>(false);
  world.log(voter)->read(5s, [is_read](const auto& result) { *is_read = result.has_value(); });
  ASSERT_TRUE(soon([&] { return *is_read; }));
  world.run_for(5s);
  ASSERT_EQ(found(voter, Kind::detour_began).size(), 1U);
  EXPECT_EQ(found(voter, Kind::outage_began).size(), found(voter, Kind::outage_ended).size());

  world.mend_network();

  EXPECT_TRUE(soon([&] { return found(voter, Kind::detour_ended).size() == 1; }));
}

INSTANTIATE_TEST_SUITE_P(Seeds, LoggedIncidents, testing::Values(1, 2, 3));

}  // namespace
}  // namespace rollcall::sim::agreement
