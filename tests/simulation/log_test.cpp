// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Who begins the log, who follows it and who votes, among whole members.
#include <gmock/gmock.h>

#include "protocol/consensus/replica/voter_keeper.hpp"
#include "simulation_test.hpp"
#include "voter_lives_test.hpp"

namespace rollcall::sim::agreement {
namespace {

using testing::HasSubstr;

const MachineOptions voteless{.can_vote = false};

class LogTest : public testing::Test, protected LogScript {
 protected:
  /// 0 began; 1 and 2 joined, and then so many members that cannot vote.
  void three_voters(int followers = 0) {
    start({.begins_alone = true});
    start();
    start();
    for (int i = 0; i < followers; ++i) start(voteless);
    ASSERT_TRUE(gets_voters({0, 1, 2}));
    ASSERT_TRUE(converges());
  }
  void one_voter_and_a_learner() {
    start({.begins_alone = true});
    start();
    ASSERT_TRUE(soon([&] { return voters() == Members{0} && status(0).learners.size() == 1; }));
  }
  /// Returns why the request has failed, if it has.
  std::optional<consensus::RequestFailure> set_voters(std::size_t member, std::uint8_t wanted) {
    std::optional<consensus::RequestFailure> failure;
    bool is_answered = false;
    world.log(member)->set_voters(wanted, 5s, [&](const auto& result) {
      is_answered = true;
      if (!result) failure = result.error();
    });
    EXPECT_TRUE(soon([&] { return is_answered; }, 6s));
    return failure;
  }
  bool gets_leader(Duration limit) {
    return soon([this] { return world.leader().has_value(); }, limit);
  }
  /// In the order of status lines.
  [[nodiscard]] std::string names(const Members& members) const {
    std::set<std::string> sorted;
    for (const std::size_t member : members) sorted.insert(world.name(member));
    std::string text;
    for (const std::string& name : sorted) text += (text.empty() ? "" : ", ") + name;
    return text;
  }
};

// --- How a log begins --------------------------------------------------------------------------

TEST_F(LogTest, AnIntroducerBeginsAloneAtOnce) {
  start({.begins_alone = true});

  EXPECT_TRUE(gets_leader(100ms));
  EXPECT_TRUE(write(0, 3));
  EXPECT_EQ(to_text(status(0).trouble), "");
}

TEST_F(LogTest, NobodyBeginsWhoWasNotTold) {
  start();
  start(voteless);

  EXPECT_FALSE(gets_leader(20s));
  EXPECT_THAT(to_text(status(0).trouble), HasSubstr("rollcall bootstrap"));
  EXPECT_THAT(to_text(status(1).trouble), HasSubstr("rollcall bootstrap"));
  EXPECT_EQ(status(0).role, "none");
}

TEST_F(LogTest, AnIntroducerDoesNotBeginWhereThereIsALog) {
  three_voters();
  start({.begins_alone = true});

  EXPECT_EQ(one_log_or_why_not(*this), "");
}

/// Those that wait must not ask one another for it.
TEST_F(LogTest, AllOfManyFollowAsSoonAsThereIsALog) {
  for (int i = 0; i < 40; ++i) start({.begins_alone = i == 0, .begin_silence = 3s});

  ASSERT_TRUE(gets_leader(5s));
  EXPECT_TRUE(converges(2s));
}

TEST(LogBeginning, WaitsForAsManyAsAreExpected) {
  for (const std::uint16_t expected : std::initializer_list<std::uint16_t>{1, 3, 5}) {
    LogScript script({.seed = expected, .voters_wanted = expected});
    for (std::uint16_t i = 0; i < expected; ++i) {
      script.world.run_for(2s);
      ASSERT_FALSE(script.world.leader());
      script.start({.bootstrap_expect = expected});
    }
    EXPECT_TRUE(script.soon([&] { return script.voters().size() == expected; }, 5s)) << expected;
    EXPECT_TRUE(script.write(0));
  }
}

TEST_F(LogTest, OfFourThatExpectThreeOneBegins) {
  for (int i = 0; i < 4; ++i) start({.bootstrap_expect = 3});

  EXPECT_EQ(one_log_or_why_not(*this), "");
}

// --- Following without a vote ------------------------------------------------------------------

TEST_F(LogTest, AFollowerWritesAndKnowsTheVoters) {
  three_voters(2);

  ASSERT_TRUE(write(0, 5) && write(3, 5) && converges());

  EXPECT_EQ(world.log(4)->registry().find("jobs")->number(), 10U);
  EXPECT_EQ(status(3).role, "follower");
  EXPECT_EQ(status(3).stale_for, Duration::zero());
  EXPECT_EQ(members_of(status(3).voters), (Members{0, 1, 2}));
}

TEST_F(LogTest, FollowersHearWithinOneRoundTrip) {
  three_voters(1);
  world.run_for(1s);

  ASSERT_TRUE(write(world.leader().value()));

  EXPECT_TRUE(soon([&] { return world.log(3)->registry().find("jobs") != nullptr; }, 10ms));
}

TEST_F(LogTest, WhoIsFarBehindGetsTheSnapshot) {
  three_voters();
  ASSERT_TRUE(write(0, 150));
  const std::size_t restored = checkers.restored();

  const std::size_t late = start(voteless);
  ASSERT_TRUE(converges());
  EXPECT_EQ(checkers.restored(), restored + 1);

  world.pause(late);
  ASSERT_TRUE(write(0, 100));
  world.resume(late);
  ASSERT_TRUE(converges());
  EXPECT_EQ(checkers.restored(), restored + 2);
}

TEST_F(LogTest, FollowersGoOnWhenTheirVoterFails) {
  three_voters(3);

  world.crash(world.leader().value());

  EXPECT_TRUE(write(3));
  EXPECT_TRUE(converges(5s));
}

TEST_F(LogTest, AFollowerThatLostTheVotersSaysForHowLong) {
  three_voters(1);
  ASSERT_TRUE(write(3));

  world.partition({3});
  world.run_for(20s);

  EXPECT_THAT(status(3).stale_for, testing::AllOf(testing::Ge(19s), testing::Le(21s)));
  EXPECT_EQ(status(3).leader, "");
  EXPECT_THAT(to_text(status(3).trouble), HasSubstr(names({0, 1, 2}) + ", these are missing"));
  EXPECT_THAT(to_text(status(3).trouble), HasSubstr("may be cut off"));
}

// --- Who votes ---------------------------------------------------------------------------------

TEST_F(LogTest, AFailedVoterIsReplaced) {
  three_voters();
  start();
  world.run_for(2s);

  world.crash(2);
  world.run_for(4s);
  EXPECT_EQ(voters(), (Members{0, 1, 2}));
  EXPECT_TRUE(gets_voters({0, 1, 3}, 10s));

  ASSERT_TRUE(write(0, 60));
  world.start(2);
  ASSERT_TRUE(converges());
  EXPECT_EQ(status(2).role, "follower");
}

TEST_F(LogTest, WhoLeavesForGoodIsReplacedFirst) {
  three_voters();
  start();
  world.run_for(1s);

  leave(1, consensus::Departure::leave);
  EXPECT_EQ(voters(), (Members{0, 2, 3}));
  leave(0, consensus::Departure::leave);
  EXPECT_TRUE(gets_voters({0, 2, 3}, 1s)) << "no fourth machine is left";
}

TEST_F(LogTest, WhoComesBackWithoutItsDiskVotesAgainAtOnce) {
  three_voters();
  for (const std::size_t member : {0U, 1U, 2U, 0U}) {
    ASSERT_TRUE(write(member, 30));
    world.crash(member);
    world.run_for(1s);

    world.restart(member, Directory::lost);

    ASSERT_TRUE(soon([&] { return is_ready(member); }, 1s)) << world.why_not_ready(member);
    const raft::Raft& leader = *world.log(world.leader().value())->replica().raft();
    EXPECT_TRUE(leader.membership().is_voter(world.disk(member)->voter()));
    EXPECT_EQ(voters(), (Members{0, 1, 2}));
  }
}

TEST_F(LogTest, EveryMemberSaysWhichVotersHaveLostTheirData) {
  three_voters(1);

  world.restart(2, Directory::lost);
  world.restart(1, Directory::lost);
  world.run_for(20s);

  for (std::size_t member = 0; member < world.size(); ++member) {
    EXPECT_THAT(status(member).voters_without_data,
                testing::UnorderedElementsAre(world.name(2), world.name(1)))
        << member;
    EXPECT_THAT(to_text(status(member).trouble), HasSubstr("rollcall recover"));
  }
}

TEST_F(LogTest, AnOperatorSaysHowManyVote) {
  three_voters();
  start();
  start();
  ASSERT_TRUE(converges());

  for (const std::uint8_t wanted : std::initializer_list<std::uint8_t>{5, 1, 3}) {
    EXPECT_EQ(set_voters(3, wanted), std::nullopt);
    EXPECT_TRUE(
        soon([&] { return voters().size() == wanted && status(3).voters_wanted == wanted; }, 10s));
  }
}

TEST_F(LogTest, AMemberThatIsCutOffDoesNotConfirmItsOldNumberOfVoters) {
  three_voters(1);
  world.partition({3});
  ASSERT_EQ(set_voters(0, 5), std::nullopt);

  EXPECT_EQ(set_voters(3, 3), consensus::RequestFailure::no_leader);
}

TEST_F(LogTest, ANumberOfVotersThatIsNotCommittedHasAnUnknownOutcome) {
  three_voters();
  world.set_disk_delay(1h);

  EXPECT_EQ(set_voters(world.leader().value(), 5), consensus::RequestFailure::timeout);
}

TEST_F(LogTest, AfterACrashOfTheLeaderAnotherLeadsWithoutAnElectionTimeout) {
  three_voters();
  for (int round = 0; round < 20; ++round) {
    world.run_for(2s);
    const std::size_t first = world.leader().value();

    world.crash(first);

    ASSERT_TRUE(gets_leader(100ms)) << round;
    world.start(first);
    ASSERT_TRUE(write(first, 3) && converges());
  }
}

TEST_F(LogTest, TheLeaderHandsOverBeforeItLeaves) {
  three_voters(1);
  const std::size_t first = world.leader().value();

  world.leave(first);

  EXPECT_TRUE(soon([&] { return world.leader().value_or(first) != first; }, 100ms));
  EXPECT_TRUE(write(3));
  EXPECT_EQ(voters().size(), 3U) << "its vote waits for it";
}

TEST_F(LogTest, TheOnlyVoterHandsItsLogOverBeforeItLeaves) {
  one_voter_and_a_learner();
  ASSERT_TRUE(write(0, 5));

  leave(0);

  ASSERT_TRUE(gets_voters({1}, 5s) && write(1));
  EXPECT_EQ(world.log(1)->registry().find("jobs")->number(), 6U);
}

TEST_F(LogTest, ALonelyLeaderNeedsNobodyToLeave) {
  start({.begins_alone = true});
  ASSERT_TRUE(write(0));

  world.leave(0);

  ASSERT_TRUE(soon([&] { return !world.is_running(0); }, 100ms));
  world.start(0);
  EXPECT_TRUE(gets_leader(1s));
}

TEST_F(LogTest, OfTwoTheLearnerCanGoWithoutAnyHarm) {
  one_voter_and_a_learner();

  world.crash(1);

  EXPECT_TRUE(write(0));
}

TEST_F(LogTest, VotersSpreadOverZones) {
  for (int i = 0; i < 3; ++i) start({.begins_alone = i == 0, .zone = "north"});
  ASSERT_TRUE(gets_voters({0, 1, 2}));

  start({.zone = "south"});
  start({.zone = "west"});

  ASSERT_TRUE(gets_voters({0, 3, 4}));
  EXPECT_LE(status(0).learners.size(), consensus::VoterKeeper::spare_learners_max);
}

TEST_F(LogTest, MembersThatStopTogetherDoNotPassTheLeadRound) {
  three_voters();
  const std::uint64_t term = status(0).term;

  for (const std::size_t member : {0U, 1U, 2U}) {
    world.log(member)->prepare_to_leave(consensus::Departure::stop);
  }
  world.run_for(1s);

  for (const std::size_t member : {0U, 1U, 2U}) {
    EXPECT_TRUE(world.log(member)->replica().has_handed_over()) << member;
    EXPECT_LE(status(member).term, term + 3) << member;
  }
}

TEST_F(LogTest, EverybodyStartsAgainWithTheSameLog) {
  three_voters();
  ASSERT_TRUE(write(0, 100));
  const consensus::LogId log = status(0).log;

  for (const std::size_t member : {0U, 1U, 2U}) world.crash(member);
  world.run_for(10s);
  for (const std::size_t member : {2U, 1U, 0U}) world.start(member);

  ASSERT_TRUE(converges());
  EXPECT_EQ(status(0).log, log);
  EXPECT_EQ(world.log(2)->registry().find("jobs")->number(), 100U);
}

// --- What is said when it cannot go on ---------------------------------------------------------

TEST_F(LogTest, WithoutAMajorityItSaysWhoIsMissing) {
  three_voters();
  ASSERT_TRUE(soon([this] { return status(1).voters.size() == 3; }));

  world.crash(0);
  world.crash(2);
  world.run_for(1500ms);

  EXPECT_EQ(status(1).leader, "") << "what it was told as a follower counts no more";
  EXPECT_THAT(to_text(status(1).trouble), HasSubstr("these are missing: " + names({0, 2})));
  EXPECT_GT(status(1).stale_for, 1s);
}

TEST_F(LogTest, AFullDiskIsSaid) {
  start({.begins_alone = true});
  ASSERT_TRUE(write(0));

  world.disk(0)->set_full(true);
  EXPECT_FALSE(write(0, 1, 1s));
  EXPECT_THAT(to_text(status(0).trouble), HasSubstr("cannot be written"));

  world.disk(0)->mend();
  EXPECT_TRUE(write(0));
}

TEST_F(LogTest, AVoterWithAFullDiskStaysUpToDateAndReportsItsDisk) {
  three_voters();
  world.run_for(1s);
  ASSERT_EQ(status(2).stale_for, 0s);

  world.disk(2)->set_full(true);
  ASSERT_TRUE(write(0, 3));
  world.run_for(5s);
  EXPECT_EQ(status(2).stale_for, 0s);
  EXPECT_TRUE(has_converged());
  EXPECT_EQ(status(2).role, "voter");
  EXPECT_THAT(to_text(status(2).unready), HasSubstr("cannot be written"));
  EXPECT_EQ(to_text(status(0).unready), "") << "one is missing, and it says so itself";

  world.disk(2)->mend();
  EXPECT_TRUE(
      soon([&] { return status(2).stale_for == 0s && has_converged() && !status(2).trouble; }));
  EXPECT_EQ(to_text(status(2).unready), "");
}

// --- The order of starts and restarts ----------------------------------------------------------

class VoterLife : public testing::TestWithParam<std::uint64_t> {};

TEST_P(VoterLife, FoundersThatStartTogetherBeginOneLog) {
  EXPECT_EQ(found_together(GetParam()), "");
}
TEST_P(VoterLife, AFounderOnANewDiskIsFoundBeforeItBeginsAnotherLog) {
  EXPECT_EQ(give_the_founder_a_new_disk(GetParam()), "");
}
TEST_P(VoterLife, AFollowerKeepsAFounderOnANewDiskFromBeginningAnotherLog) {
  EXPECT_EQ(lose_the_founder_while_all_voters_are_away(GetParam()), "");
}

TEST_P(VoterLife, ADeposedLeaderRenewsNoLeaseAndAnswersNoRead) {
  EXPECT_EQ(ask_a_deposed_leader(GetParam()), "");
}

TEST_P(VoterLife, ThreeVotersStayThreeWhoeverStops) {
  EXPECT_EQ(stop_each_of_three(GetParam()), "");
}
TEST_P(VoterLife, AnUpdateWaitsUntilAFailedVoterIsReplaced) {
  EXPECT_EQ(update_beside_a_failed_voter(GetParam()), "");
}
INSTANTIATE_TEST_SUITE_P(Seeds, VoterLife, testing::ValuesIn(seeds(30)), seed_name);

}  // namespace
}  // namespace rollcall::sim::agreement
