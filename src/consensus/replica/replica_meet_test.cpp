// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <set>
#include <string>
#include <vector>

#include "consensus/replica/replica_world_test.hpp"

/// Clusters that began their logs apart, and meet.
namespace rollcall::consensus {
namespace {

using MeetNames = std::vector<std::string>;

class ReplicaMeet : public testing::Test {
 protected:
  ReplicaMeet() { world_.allow_many_logs(); }

  /// A cluster that knows of no other, whose first member begins the log.
  LogId begin(const MeetNames& names, std::size_t writes) {
    world_.partition({names.begin(), names.end()});
    bool is_first = true;
    for (const std::string& name : names) {
      world_.add(name, {.introducer = std::exchange(is_first, false)});
    }
    EXPECT_TRUE(world_.run_until([&] { return follow_one_log(names) && voters_of(names) == 3; }))
        << world_.text();
    for (std::size_t i = 0; i < writes; ++i) EXPECT_TRUE(world_.commit_from(names.front()));
    return log_of(names.front());
  }
  [[nodiscard]] LogId log_of(const std::string& name) {
    const auto& replica = world_.host(name).replica;
    return replica ? replica->log() : LogId();
  }
  bool follow_one_log(const MeetNames& names) {
    return std::ranges::all_of(names, [&](const auto& name) {
      return !log_of(name).is_nobody() && log_of(name) == log_of(names.front());
    });
  }
  std::size_t voters_of(const MeetNames& names) { return world_.voters(names.front()).size(); }
  bool follow(const MeetNames& names, const LogId& log, Duration within = 10s) {
    return world_.run_until(
        [&] {
          return std::ranges::all_of(names, [&](const auto& one) { return log_of(one) == log; });
        },
        within);
  }
  std::string trouble(const std::string& name) {
    return world_.host(name).replica->status(world_.now()).trouble;
  }

  ReplicaWorld world_{7};
  MeetNames old_ = {"a"_host, "b"_host, "c"_host};
  MeetNames young_ = {"w"_host, "x"_host, "y"_host, "z"_host};
};

TEST_F(ReplicaMeet, TheLogThatCameFartherGoesOnAndTheOtherIsPutAside) {
  const LogId old = begin(old_, 100);
  const LogId young = begin(young_, 5);
  const Lines written = world_.host("w"_host).lines;
  world_.heal();
  ASSERT_TRUE(follow(young_, old)) << world_.text();
  for (const std::string& name : young_) {
    const auto& given_up = world_.host(name).given_up;
    ASSERT_EQ(given_up.size(), 1U) << name;
    EXPECT_EQ(given_up.front().first, young);
    EXPECT_EQ(given_up.front().second, written) << name;
  }
  EXPECT_TRUE(world_.host(world_.leader()).met_logs.contains(young))
      << "numbers of the other log must not be given again";
  EXPECT_TRUE(world_.commit_from("z"_host));
  EXPECT_TRUE(world_.run_until([&] { return world_.converged(); })) << world_.text();
}

TEST_F(ReplicaMeet, AMemberThatWasAwayWhenItsLogEndedIsTold) {
  const LogId old = begin(old_, 100);
  begin(young_, 5);
  world_.crash("x"_host);
  world_.heal();
  ASSERT_TRUE(follow({"w"_host, "y"_host, "z"_host}, old)) << world_.text();
  world_.run_for(60s);
  world_.start("x"_host);
  EXPECT_TRUE(follow({"x"_host}, old)) << world_.text();
}

TEST_F(ReplicaMeet, ALogThatCannotDecideWaitsForItsVoters) {
  const LogId old = begin(old_, 100);
  const LogId young = begin({"x"_host, "y"_host, "z"_host}, 5);
  world_.crash("y"_host);
  world_.crash("z"_host);
  world_.run_for(2s);
  world_.heal();
  world_.run_for(60s);
  EXPECT_EQ(log_of("x"_host), young) << "two of three may have answered more than it knows";
  EXPECT_NE(trouble("x"_host).find("'rollcall recover'"), std::string::npos) << trouble("x"_host);
  EXPECT_EQ(trouble("a"_host), "");
  EXPECT_TRUE(world_.host(world_.leader()).met_logs.contains(young));
  world_.start("y"_host);
  EXPECT_TRUE(follow({"x"_host, "y"_host}, old)) << world_.text();
  world_.start("z"_host);
  EXPECT_TRUE(follow({"z"_host}, old)) << world_.text();
}

TEST_F(ReplicaMeet, WhoFollowsWithoutAVoteGoesWithTheOthers) {
  const LogId old = begin(old_, 100);
  begin({"x"_host, "y"_host, "z"_host}, 5);
  world_.partition({"v"_host, "x"_host, "y"_host, "z"_host});
  world_.add("v"_host, {.data = false});
  ASSERT_TRUE(world_.run_until([&] { return log_of("v"_host) == log_of("x"_host); }));
  // It hears nothing of the end, and finds all others gone.
  world_.partition({"v"_host});
  world_.run_for(2s);
  ASSERT_TRUE(follow({"x"_host, "y"_host, "z"_host}, old, 60s));
  world_.heal();
  EXPECT_TRUE(follow({"v"_host, "x"_host, "y"_host, "z"_host}, old, 60s)) << world_.text();
}

TEST_F(ReplicaMeet, WhoLeavesALogThatGoesOnDoesNotSpeakOfItsEnd) {
  const LogId old = begin(old_, 100);
  begin({"x"_host, "y"_host, "z"_host}, 5);
  world_.partition({"a"_host, "b"_host, "c"_host, "v"_host});
  world_.add("v"_host, {.data = false});
  ASSERT_TRUE(world_.run_until([&] { return log_of("v"_host) == old; }));
  world_.partition({"v"_host, "x"_host, "y"_host, "z"_host});
  ASSERT_TRUE(follow({"v"_host}, log_of("x"_host), 60s)) << world_.text();
  world_.heal();
  EXPECT_TRUE(
      follow({"a"_host, "b"_host, "c"_host, "v"_host, "x"_host, "y"_host, "z"_host}, old, 60s))
      << world_.text();
}

TEST_F(ReplicaMeet, OfThreeLogsOneGoesOn) {
  const LogId old = begin(old_, 100);
  begin({"p"_host, "q"_host, "r"_host}, 20);
  begin({"x"_host, "y"_host, "z"_host}, 5);
  world_.heal();
  EXPECT_TRUE(follow(
      {"a"_host, "b"_host, "c"_host, "p"_host, "q"_host, "r"_host, "x"_host, "y"_host, "z"_host},
      old, 60s))
      << world_.text();
  EXPECT_TRUE(world_.commit_from("x"_host));
}

TEST_F(ReplicaMeet, ALeaderThatIsCutOffWhileItsLogEndsComesAfterTheOthers) {
  const LogId old = begin(old_, 100);
  begin({"x"_host, "y"_host, "z"_host}, 5);
  const std::string leader = world_.host("x"_host).leadership.leader;
  world_.heal();
  // It has said that its log ends, or is about to.
  world_.run_for(150ms);
  world_.partition({leader});
  MeetNames others = {"x"_host, "y"_host, "z"_host};
  std::erase(others, leader);
  EXPECT_TRUE(follow(others, old, 30s)) << world_.text();
  world_.heal();
  EXPECT_TRUE(follow({leader}, old, 30s)) << world_.text();
}

TEST(LogRanks, AreOneOrder) {
  const LogRank young{.recoveries = 0, .most_voters = 1, .doublings = 3, .log = {1, 0}};
  const LogRank old{.recoveries = 0, .most_voters = 3, .doublings = 9, .log = {2, 0}};
  const LogRank recovered{.recoveries = 1, .most_voters = 1, .doublings = 1, .log = {3, 0}};
  EXPECT_TRUE(old.outranks(young));
  EXPECT_FALSE(young.outranks(old));
  EXPECT_TRUE(recovered.outranks(old)) << "an operator has said so";
  LogRank twin = old;
  twin.log.high = 5;
  EXPECT_TRUE(old.outranks(twin)) << "of equals, the one that was begun first";
  EXPECT_FALSE(old.outranks(old));
}

}  // namespace
}  // namespace rollcall::consensus
