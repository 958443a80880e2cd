// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The leader's word that all voters work, by which members allow a restart (PROTOCOL.md).
#include <gtest/gtest.h>

#include "crowd_test.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/member/readiness.hpp"

namespace rollcall::sim::agreement {
namespace {

/// The parameter is the number of members.
// NOLINTNEXTLINE(misc-multiple-inheritance): a fixture that is also the state under test
class AllClear : public testing::TestWithParam<std::size_t>, public Crowd {
 protected:
  void SetUp() override {
    join(GetParam() - 1);
    ASSERT_TRUE(agrees());
    world.run_for(5s);
    ASSERT_TRUE(all_allow_within(2ms));
    leader = world.leader().value();
    Members others = voters();
    others.erase(leader);
    voter = *others.begin();
  }

  [[nodiscard]] bool allows_restart(std::size_t member) const {
    const consensus::LogStatus log = status(member);
    return member::why_not_to_restart(to_text(log.unready), to_text(log.voters_lack)).empty();
  }
  bool all_allow_within(Duration limit) {
    return soon_all([this](std::size_t member) { return allows_restart(member); }, limit);
  }
  bool all_refuse_within(Duration limit) {
    return soon_all([this](std::size_t member) { return !allows_restart(member); }, limit);
  }
  [[nodiscard]] std::string tag(std::size_t member) const {
    return node(member).config().tags.at("rollcall.vote");
  }
  [[nodiscard]] std::size_t follower() const {
    std::size_t member = 0;
    while (voters().contains(member)) ++member;
    return member;
  }

 public:
  std::size_t leader = 0;
  std::size_t voter = 0;
};

TEST_P(AllClear, OutlastsAnElectionWithoutGossip) {
  const auto tags = [&] {
    std::vector<std::string> all;
    for (const std::size_t member : voters()) all.push_back(tag(member));
    return all;
  };
  const auto before = tags();
  world.disk(leader)->set_hanging(true);
  ASSERT_TRUE(write(voter));
  ASSERT_TRUE(soon([&] { return world.leader().value_or(leader) != leader; }));
  world.disk(leader)->set_hanging(false);

  EXPECT_TRUE(all_allow_within(3s));
  EXPECT_EQ(tags(), before);
}

TEST_P(AllClear, EndsEverywhereAsSoonAsAtTheLeader) {
  world.disk(voter)->set_hanging(true);
  ASSERT_TRUE(write(leader));
  ASSERT_TRUE(soon([&] { return !allows_restart(leader); }, 10s));
  EXPECT_TRUE(all_refuse_within(10ms));
}

/// A stream whose acknowledgements are lost breaks, so the leader's word may not arrive.
TEST_P(AllClear, EndsWithinAContactWindowWhenTheLeaderCannotHearAVoter) {
  world.cut(voter, leader);
  ASSERT_TRUE(soon([&] { return !allows_restart(leader); }, 2s));
  EXPECT_TRUE(all_refuse_within(310ms));

  world.mend_network();
  EXPECT_TRUE(all_allow_within(10s));
}

TEST_P(AllClear, EndsForThoseWhoFetchFromASilentVoter) {
  world.partition({voter});
  EXPECT_TRUE(all_refuse_within(1600ms));
}

TEST_P(AllClear, EndsForAVoterAnElectionTimeoutAfterTheLastHeartbeat) {
  world.cut(leader, voter);
  EXPECT_TRUE(soon([&] { return !allows_restart(voter); }, 304ms));
}

TEST_P(AllClear, EndsForAFollowerThatIsCutOff) {
  const std::size_t lonely = follower();
  world.partition({lonely});
  EXPECT_TRUE(soon([&] { return !allows_restart(lonely); }, 2010ms));
}

TEST_P(AllClear, EndsAsSoonAsAVoterSaysThatItStops) {
  world.leave(voter, consensus::Departure::stop);
  EXPECT_TRUE(all_refuse_within(20ms));
}

TEST_P(AllClear, IsNotGivenDuringAnElection) {
  world.partition({leader});
  ASSERT_TRUE(soon([&] { return status(leader).leader.empty(); }, 1s));
  EXPECT_FALSE(allows_restart(leader));
}

INSTANTIATE_TEST_SUITE_P(Members, AllClear, testing::Values(9, 110));

}  // namespace
}  // namespace rollcall::sim::agreement
