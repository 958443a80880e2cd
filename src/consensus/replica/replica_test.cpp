// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "consensus/replica/replica.hpp"

#include <string>

#include "consensus/replica/replica_world_test.hpp"
#include "consensus/replica/voter_keeper.hpp"

namespace rollcall::consensus {
namespace {

using Names = std::set<std::string>;

class ReplicaTest : public testing::Test {
 protected:
  ReplicaWorld world_{7};

  bool has_voters(const Names& names) { return world_.voters() == names; }
  /// a began; b and c, and whoever else, joined.
  void three_voters(const Names& others_without_data = {}) {
    world_.add("a"_host, {.introducer = true});
    world_.add("b"_host, {});
    world_.add("c"_host, {});
    for (const std::string& name : others_without_data) world_.add(name, {.data = false});
    ASSERT_TRUE(world_.run_until([&] { return has_voters({"a"_host, "b"_host, "c"_host}); }))
        << world_.text();
  }
  void commit(int commands, const std::string& at) {
    for (int i = 0; i < commands; ++i) ASSERT_TRUE(world_.commit_from(at)) << world_.text();
  }
  void expect_one_log() {
    std::set<LogId> logs;
    for (auto& [name, host] : world_.hosts()) {
      if (host.replica) logs.insert(host.replica->log());
    }
    EXPECT_EQ(logs.size(), 1U) << world_.text();
    EXPECT_FALSE(logs.begin()->is_nobody()) << world_.text();
  }
  std::string unready(const std::string& name) {
    return world_.host(name).replica->status(world_.now()).unready;
  }
  std::string trouble(const std::string& name) {
    return world_.host(name).replica->status(world_.now()).trouble;
  }
};

// --- how a log begins ----------------------------------------------------------------------------
TEST_F(ReplicaTest, AnIntroducerBeginsAloneAtOnce) {
  world_.add("a"_host, {.introducer = true});

  ASSERT_TRUE(world_.run_until([&] { return world_.leader() == "a"_host; }, 100ms))
      << world_.text();

  commit(3, "a"_host);
  EXPECT_EQ(trouble("a"_host), "");
}

TEST_F(ReplicaTest, NobodyBeginsWhoWasNotTold) {
  world_.add("a"_host, {});
  world_.add("b"_host, {.data = false});
  world_.run_for(20s);
  EXPECT_EQ(world_.leader(), "");
  EXPECT_NE(trouble("a"_host).find("--is-introducer"), std::string::npos) << trouble("a"_host);
  EXPECT_NE(trouble("b"_host).find("--bootstrap-expect"), std::string::npos) << trouble("b"_host);
  EXPECT_EQ(world_.host("a"_host).replica->status(world_.now()).role, "none");
}

TEST_F(ReplicaTest, AnIntroducerDoesNotBeginWhereThereIsALog) {
  three_voters();
  world_.add("d"_host, {.introducer = true});
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  expect_one_log();
}

/// Those that wait must not ask one another for it.
TEST_F(ReplicaTest, AllOfManyFollowAsSoonAsThereIsALog) {
  for (std::size_t i = 0; i < 40; ++i) {
    world_.add(sample::host_name(i), {.introducer = i == 0, .silence = 3s});
  }
  ASSERT_TRUE(world_.run_until([&] { return !world_.leader().empty(); }, 5s)) << world_.text();
  EXPECT_TRUE(world_.run_until([&] { return world_.converged(); }, 2s)) << world_.text();
}

class ReplicaExpect : public testing::TestWithParam<std::uint16_t> {};

TEST_P(ReplicaExpect, OneOfThemBegins) {
  ReplicaWorld world(GetParam());
  for (std::uint16_t i = 0; i < GetParam(); ++i) {
    const std::string name = host_lettered(i);
    world.add(name, {.expect = GetParam(), .voters_wanted = GetParam()});
    if (i + 1 < GetParam()) {
      world.run_for(2s);
      ASSERT_EQ(world.leader(), "");
    }
  }
  ASSERT_TRUE(world.run_until([&] { return world.voters().size() == GetParam(); }, 5s))
      << world.text();
  EXPECT_TRUE(world.commit_from("a"_host));
}

INSTANTIATE_TEST_SUITE_P(Sizes, ReplicaExpect, testing::Values(1, 3, 5));

TEST_F(ReplicaTest, TwoThatWantToBeginAtOnceDoNotBoth) {
  // Each sees three that wait, and itself as the first of them.
  world_.add("a"_host, {.expect = 3});
  world_.add("b"_host, {.expect = 3});
  for (const std::string& name : {"c"_host, "d"_host}) world_.add(name, {.expect = 3});
  ASSERT_TRUE(world_.run_until([&] { return world_.converged() && world_.voters().size() == 3; }))
      << world_.text();
  expect_one_log();
}

// --- following without a vote --------------------------------------------------------------------
TEST_F(ReplicaTest, WithoutDataEveryCommandArrivesInOrder) {
  three_voters({"d"_host, "e"_host});
  commit(5, "a"_host);
  commit(5, "d"_host);
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  EXPECT_EQ(world_.host("e"_host).lines.size(), 10U);
  EXPECT_EQ(world_.host("d"_host).replica->status(world_.now()).role, "follower");
  EXPECT_EQ(world_.host("d"_host).replica->status(world_.now()).stale_for, Duration::zero());
  EXPECT_EQ(world_.voters("d"_host), (Names{"a"_host, "b"_host, "c"_host}));
  expect_one_log();
}

TEST_F(ReplicaTest, FollowersHearWithinOneRoundTrip) {
  three_voters({"d"_host});
  commit(1, "a"_host);
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); }));
  const auto token = world_.propose(world_.leader());
  ASSERT_TRUE(world_.run_until([&] { return world_.committed(token); }));
  EXPECT_TRUE(world_.run_until([&] { return world_.has("d"_host, token); }, 10ms));
}

TEST_F(ReplicaTest, WhoIsFarBehindGetsTheSnapshot) {
  three_voters();
  commit(150, "a"_host);
  world_.add("d"_host, {.data = false});
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  EXPECT_EQ(world_.host("d"_host).lines.size(), 150U);
  EXPECT_EQ(world_.host("d"_host).restored, 1U);

  world_.partition({"d"_host});
  commit(100, "a"_host);
  world_.heal();
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  EXPECT_EQ(world_.host("d"_host).restored, 2U);
}

TEST_F(ReplicaTest, FollowersGoOnWhenTheirVoterFails) {
  three_voters({"d"_host, "e"_host, "f"_host});
  commit(3, "a"_host);
  const std::string first = world_.leader();
  world_.crash(first);
  ASSERT_TRUE(world_.run_until([&] { return !world_.leader().empty(); })) << world_.text();
  EXPECT_TRUE(world_.commit_from("d"_host)) << world_.text();
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); }, 5s)) << world_.text();
}

TEST_F(ReplicaTest, AFollowerThatLostTheVotersSaysForHowLong) {
  three_voters({"d"_host});
  commit(1, "d"_host);
  world_.partition({"d"_host});
  world_.run_for(20s);
  const LogStatus status = world_.host("d"_host).replica->status(world_.now());
  EXPECT_GE(status.stale_for, 19s);
  EXPECT_LE(status.stale_for, 21s);
  EXPECT_EQ(status.leader, "");
  EXPECT_NE(status.trouble.find("missing: " + "a"_host + ", " + "b"_host + ", " + "c"_host),
            std::string::npos)
      << status.trouble;
}

// --- who votes -----------------------------------------------------------------------------------
TEST_F(ReplicaTest, AFailedVoterIsReplaced) {
  three_voters();
  world_.add("d"_host, {});
  world_.run_for(2s);
  ASSERT_EQ(world_.voters(), (Names{"a"_host, "b"_host, "c"_host}));
  world_.crash("c"_host);
  world_.run_for(4s);
  EXPECT_EQ(world_.voters(), (Names{"a"_host, "b"_host, "c"_host}));
  EXPECT_TRUE(world_.run_until([&] { return has_voters({"a"_host, "b"_host, "d"_host}); }, 10s))
      << world_.text();
  commit(60, "a"_host);
  world_.start("c"_host);
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  EXPECT_EQ(world_.host("c"_host).replica->status(world_.now()).role, "follower");
}

TEST_F(ReplicaTest, WhoLeavesForGoodIsReplacedFirst) {
  three_voters();
  world_.add("d"_host, {});
  world_.run_for(1s);
  for (const std::string& name : {"b"_host, "a"_host}) {
    ASSERT_TRUE(world_.leave(name, 2s, Departure::leave)) << world_.text();
    ASSERT_TRUE(world_.run_until([&] { return !world_.leader().empty(); }));
    EXPECT_EQ(world_.voters().size(), 3U) << world_.text();
    EXPECT_EQ(world_.voters().contains(name), name == "a"_host) << "no fourth machine is left";
  }
}

TEST_F(ReplicaTest, WhoComesBackWithoutItsDiskVotesAgainAtOnce) {
  three_voters();
  for (const std::string& name : {"a"_host, "b"_host, "c"_host, "a"_host}) {
    commit(3, name);
    world_.crash(name);
    world_.lose_disk(name);
    world_.run_for(1s);
    world_.start(name);
    const Instant back = world_.now();
    ASSERT_TRUE(world_.run_until([&] { return unready(name).empty(); }, 10s)) << world_.text();
    EXPECT_LE(world_.now() - back, 1s);
    EXPECT_TRUE(has_voters({"a"_host, "b"_host, "c"_host})) << world_.text();
  }
  expect_one_log();
}

TEST_F(ReplicaTest, AnOperatorSaysHowManyVote) {
  three_voters();
  for (const std::string& name : {"d"_host, "e"_host}) world_.add(name, {});
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  for (const std::uint8_t wanted : std::vector<std::uint8_t>{5, 1, 3}) {
    world_.want_voters("d"_host, wanted);
    ASSERT_TRUE(world_.run_until([&] { return world_.voters().size() == wanted; }, 10s))
        << world_.text();
    const auto status = world_.host("d"_host).replica->status(world_.now());
    EXPECT_EQ(status.voters_wanted, wanted);
  }
}

TEST_F(ReplicaTest, AfterTheVerdictOnTheLeaderAnotherLeadsWithoutAnElectionTimeout) {
  world_.detect = 5ms;
  three_voters();
  for (int round = 0; round < 20; ++round) {
    const std::string first = world_.leader();
    world_.crash(first);
    ASSERT_TRUE(world_.run_until([&] { return !world_.leader().empty(); }, 100ms)) << world_.text();
    world_.start(first);
    commit(3, first);
    ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  }
}

TEST_F(ReplicaTest, TheLeaderHandsOverBeforeItLeaves) {
  three_voters({"e"_host});
  commit(3, "e"_host);
  const std::string first = world_.leader();
  const Instant before = world_.now();
  ASSERT_TRUE(world_.leave(first));
  EXPECT_LE(world_.now() - before, 100ms);
  ASSERT_TRUE(world_.run_until([&] { return !world_.leader().empty(); }, 200ms)) << world_.text();
  EXPECT_NE(world_.leader(), first);
  EXPECT_TRUE(world_.commit_from("e"_host));
  EXPECT_EQ(world_.voters().size(), 3U) << "its vote waits for it";
}

TEST_F(ReplicaTest, TheOnlyVoterHandsItsLogOverBeforeItLeaves) {
  world_.add("a"_host, {.introducer = true});
  world_.add("b"_host, {});
  ASSERT_TRUE(world_.run_until([&] {
    return has_voters({"a"_host}) && world_.learners() == Names{"b"_host};
  })) << world_.text();
  commit(5, "a"_host);
  ASSERT_TRUE(world_.leave("a"_host));
  ASSERT_TRUE(world_.run_until([&] { return has_voters({"b"_host}); }, 5s)) << world_.text();
  commit(1, "b"_host);
  EXPECT_EQ(world_.host("b"_host).lines.size(), 6U);
}

TEST_F(ReplicaTest, ALonelyLeaderNeedsNobodyToLeave) {
  world_.add("a"_host, {.introducer = true});
  commit(1, "a"_host);
  ASSERT_TRUE(world_.leave("a"_host));
  world_.start("a"_host);
  ASSERT_TRUE(world_.run_until([&] { return world_.leader() == "a"_host; }));
}

TEST_F(ReplicaTest, OfTwoOneVotesAndOneLearns) {
  world_.add("a"_host, {.introducer = true});
  world_.add("b"_host, {});
  ASSERT_TRUE(world_.run_until([&] {
    return has_voters({"a"_host}) && world_.learners() == Names{"b"_host};
  })) << world_.text();
  // The other one can go without any harm.
  world_.crash("b"_host);
  EXPECT_TRUE(world_.commit_from("a"_host));
}

TEST_F(ReplicaTest, ThreeVotersStayThreeWhoeverStops) {
  three_voters();
  for (const std::string& first : {"a"_host, "b"_host, "c"_host}) {
    ASSERT_TRUE(world_.leave(first, 2s));
    world_.run_for(40s);
    EXPECT_EQ(world_.voters().size(), 3U) << world_.text();
    // Of the two that run the leader fails; the first one is back.
    const std::string second = world_.leader();
    world_.crash(second);
    world_.start(first);
    EXPECT_TRUE(world_.commit_from(first)) << world_.text();
    world_.start(second);
    ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  }
}

TEST_F(ReplicaTest, VotersSpreadOverZones) {
  world_.add("a"_host, {.introducer = true, .zone = "north"});
  world_.add("b"_host, {.zone = "north"});
  world_.add("c"_host, {.zone = "north"});
  ASSERT_TRUE(world_.run_until([&] { return world_.voters().size() == 3; })) << world_.text();
  world_.add("x"_host, {.zone = "south"});
  world_.add("y"_host, {.zone = "west"});
  EXPECT_TRUE(world_.run_until([&] { return has_voters({"a"_host, "x"_host, "y"_host}); }))
      << world_.text();
  EXPECT_LE(world_.learners().size(), VoterKeeper::spare_learners_max);
}

TEST_F(ReplicaTest, FiveVotersWhereFiveAreWanted) {
  world_.add("a"_host, {.introducer = true, .voters_wanted = 5});
  for (const std::string& name : {"b"_host, "c"_host, "d"_host, "e"_host, "f"_host}) {
    world_.add(name, {.voters_wanted = 5});
  }
  EXPECT_TRUE(world_.run_until([&] {
    return has_voters({"a"_host, "b"_host, "c"_host, "d"_host, "e"_host});
  })) << world_.text();
}

// --- proposals and reads -------------------------------------------------------------------------
TEST_F(ReplicaTest, ProposalsAndReadsGoOnToTheLeader) {
  three_voters({"d"_host});
  for (const std::string& name : {"a"_host, "b"_host, "c"_host, "d"_host}) {
    EXPECT_TRUE(world_.commit_from(name)) << name;
    const auto read = world_.read(name);
    EXPECT_TRUE(
        world_.run_until([&] { return world_.host(name).reads_ready.contains(read); }, 100ms))
        << name;
  }
}

TEST_F(ReplicaTest, WithoutALeaderTheyAreRefusedAtOnce) {
  world_.add("a"_host, {});
  world_.run_for(1s);
  const auto token = world_.propose("a"_host);
  const auto read = world_.read("a"_host);
  ASSERT_EQ(world_.host("a"_host).refused.size(), 1U);
  EXPECT_EQ(world_.host("a"_host).refused[0], std::pair(token, LogRefusal::no_leader));
  EXPECT_TRUE(world_.host("a"_host).reads_failed.contains(read));
}

TEST_F(ReplicaTest, AReadThatNobodyAnswersFails) {
  three_voters({"d"_host});
  commit(1, "d"_host);
  world_.partition({"d"_host});
  const auto read = world_.read("d"_host);
  EXPECT_TRUE(
      world_.run_until([&] { return world_.host("d"_host).reads_failed.contains(read); }, 3s));
}

TEST_F(ReplicaTest, TooLargeCommandsAreRefused) {
  three_voters({"d"_host});
  Replica& replica = *world_.host("d"_host).replica;
  ReplicaEffects effects;
  replica.propose(ProposalToken{1}, ByteVector(raft::Config::payload_bytes_max + 1), world_.now(),
                  effects);
  ASSERT_EQ(effects.size(), 1U);
  const auto& refused = std::get<ProposalRefused>(std::get<LogEvent>(effects[0]));
  EXPECT_EQ(refused.why, LogRefusal::too_large);
}

TEST_F(ReplicaTest, WithoutAMajorityItSaysWhoIsMissing) {
  three_voters();
  commit(2, "a"_host);
  world_.crash("b"_host);
  world_.crash("c"_host);
  ASSERT_TRUE(world_.run_until([&] { return world_.leader().empty(); }));
  world_.run_for(2s);
  EXPECT_NE(trouble("a"_host).find("these are missing: " + "b"_host + ", " + "c"_host),
            std::string::npos)
      << trouble("a"_host);
  EXPECT_GT(world_.host("a"_host).replica->status(world_.now()).stale_for, 1s);
}

TEST_F(ReplicaTest, WhoBecameAVoterForgetsWhatItWasToldBefore) {
  three_voters();
  world_.crash("a"_host);
  world_.crash("c"_host);
  world_.run_for(1500ms);
  EXPECT_EQ(world_.host("b"_host).leadership.leader, "");
}

TEST_F(ReplicaTest, AFullDiskIsSaid) {
  world_.add("a"_host, {.introducer = true});
  commit(1, "a"_host);
  world_.host("a"_host).disk.full = true;
  world_.propose("a"_host);
  world_.run_for(1s);
  EXPECT_NE(trouble("a"_host).find("cannot be written"), std::string::npos) << trouble("a"_host);
  world_.host("a"_host).disk.full = false;
  EXPECT_TRUE(world_.run_until([&] { return world_.leader() == "a"_host; }));
}

TEST_F(ReplicaTest, AFollowerWithAFullDiskSaysHowStaleItIs) {
  three_voters();
  commit(3, "a"_host);
  const std::string full = world_.leader() == "c"_host ? "b"_host : "c"_host;
  const auto stale = [&] { return world_.host(full).replica->status(world_.now()).stale_for; };
  world_.run_for(1s);
  EXPECT_EQ(stale(), 0s);
  world_.host(full).disk.full = true;
  commit(3, "a"_host);
  world_.run_for(5s);
  EXPECT_GE(stale(), 5s);
  EXPECT_NE(unready(full).find("cannot be written"), std::string::npos) << unready(full);
  EXPECT_EQ(unready("a"_host), "") << "one is missing, and it says so itself";
  world_.host(full).disk.full = false;
  EXPECT_TRUE(world_.run_until([&] { return stale() == 0s; })) << world_.text();
  EXPECT_EQ(unready(full), "");
  EXPECT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
}

// --- starting again ------------------------------------------------------------------------------
TEST_F(ReplicaTest, EverybodyStartsAgainWithTheSameLog) {
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) world_.add(name, {.expect = 3});
  ASSERT_TRUE(world_.run_until([&] { return has_voters({"a"_host, "b"_host, "c"_host}); }))
      << world_.text();
  commit(100, "a"_host);
  const LogId log = world_.host("a"_host).replica->log();
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) world_.crash(name);
  world_.run_for(10s);
  for (const std::string& name : {"c"_host, "b"_host, "a"_host}) world_.start(name);
  ASSERT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) {
    EXPECT_EQ(world_.host(name).replica->log(), log);
    EXPECT_EQ(world_.host(name).lines.size(), 100U);
  }
}

TEST_F(ReplicaTest, WhoLostItsDirectoryComesBackAsANewVoter) {
  three_voters();
  commit(60, "a"_host);
  const std::string lost = world_.leader() == "b"_host ? "c"_host : "b"_host;
  world_.crash(lost);
  world_.host(lost).disk = {};
  world_.host(lost).config.raft.self = raft::VoterId{12345};
  world_.start(lost);
  EXPECT_TRUE(world_.run_until(
      [&] {
        const std::string at = world_.leader();
        return !at.empty() &&
               world_.host(at).replica->raft()->membership().is_voter(raft::VoterId{12345}) &&
               world_.voters().size() == 3 && world_.converged();
      },
      6s))
      << world_.text();
}

TEST_F(ReplicaTest, TheLeadersRefusalOfAForwardedProposalIsPassedOn) {
  three_voters();
  Replica& follower = *world_.host("b"_host).replica;
  ReplicaEffects effects;

  follower.on_frame("a"_host, ProposeRefused{ProposalToken{7}, LogRefusal::overloaded},
                    world_.now(), effects);

  ASSERT_FALSE(effects.empty());
  const auto& refused = std::get<ProposalRefused>(std::get<LogEvent>(effects[0]));
  EXPECT_EQ(refused.token, ProposalToken{7});
  EXPECT_EQ(refused.why, LogRefusal::overloaded);
}

TEST_F(ReplicaTest, MembersThatStopTogetherDoNotPassTheLeadRound) {
  three_voters();
  const std::uint64_t term = world_.host(world_.leader()).leadership.term;
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) world_.prepare_to_leave(name);
  world_.run_for(1s);
  for (const std::string& name : {"a"_host, "b"_host, "c"_host}) {
    EXPECT_TRUE(world_.host(name).replica->has_handed_over()) << name;
    EXPECT_LE(world_.host(name).leadership.term, term + 3) << name;
  }
}

}  // namespace
}  // namespace rollcall::consensus
