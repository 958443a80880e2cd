// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The promises that depend on consensus::Timing, in virtual time.
#include <gmock/gmock.h>

#include "lab/sim/checkers/allowed_times.hpp"
#include "log_script_test.hpp"

namespace rollcall::sim::agreement {
namespace {

using consensus::Timing;

/// The first members vote, and the first of all leads.
void form_timed(LogScript& script, std::size_t voters, std::size_t members) {
  while (script.world.size() < voters) script.start({.begins_alone = script.world.size() == 0});
  ASSERT_TRUE(script.soon([&] { return script.voters().size() == voters; }));
  while (script.world.size() < members) script.start();
  script.world.run_for(3s);
  ASSERT_TRUE(script.converges());
}

class AnyElectionTimeout : public testing::TestWithParam<Duration> {};

TEST_P(AnyElectionTimeout, VotersThatStopTogetherHandOver) {
  LogScript script({.voter_replace_after = 30s, .election_timeout = GetParam()});
  form_timed(script, 3, 7);

  for (const std::size_t voter : script.voters()) script.world.leave(voter);
  script.world.run_for(Timing::hand_over_time + 1s);

  EXPECT_TRUE(script.write(6, 1, 1s));
}

TEST_P(AnyElectionTimeout, AMinorityAroundTheLeaderIsSoonUnready) {
  LogScript script({.voters_wanted = 5, .election_timeout = GetParam()});
  form_timed(script, 5, 6);
  const Members minority{0, 1, 5};

  script.world.partition(minority);
  script.world.run_for(bounds_of().old_leader);

  for (const std::size_t member : minority) {
    EXPECT_FALSE(script.is_ready(member)) << member;
    EXPECT_FALSE(consensus::may_name_leader(script.status(member).stale_for)) << member;
  }
}

TEST_P(AnyElectionTimeout, FramesThatWaitedThroughAPauseProveNothing) {
  for (const std::size_t paused : Members{0, 1, 3}) {
    LogScript script({.voter_replace_after = 30s, .election_timeout = GetParam()});
    form_timed(script, 3, 4);
    script.world.pause(paused);
    script.world.run_for(5s);
    const auto is_fresh = [&] { return script.status(paused).stale_for < Timing::stale_max; };

    for (std::size_t other = 0; other < 4; ++other) {
      if (other != paused) script.world.pause(other);
    }
    script.world.resume(paused);
    EXPECT_FALSE(script.soon(is_fresh, 200ms)) << paused;

    script.world.heal();
    EXPECT_TRUE(script.soon(is_fresh, 5s + 2 * GetParam())) << paused;
  }
}

INSTANTIATE_TEST_SUITE_P(LogTiming, AnyElectionTimeout,
                         testing::Values(Timing::election_timeout_min, 300ms, 5s,
                                         Timing::election_timeout_max));

TEST(LogTiming, VotersElectALeaderAlthoughARoundTripOutlastsTheTimeout) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const Duration timeout = seed <= 2 ? 100ms : 300ms;
    LogScript script({.seed = seed, .election_timeout = timeout, .distance = 160ms});
    form_timed(script, 3, 3);
    const std::size_t leader = script.world.leader().value();

    script.world.crash(leader);

    EXPECT_TRUE(script.write((leader + 1) % 3, 1, seed <= 2 ? 8s : 5s)) << seed;
  }
}

TEST(LogTiming, VotersDoNotAwaitAnHeirThatDiedAsACandidate) {
  LogScript script({.voters_wanted = 5, .election_timeout = 20s});
  form_timed(script, 5, 5);
  const std::uint64_t term = script.status(0).term;
  std::size_t heir = 0;
  const auto has_asked = [&] {
    for (heir = 1; heir < 5; ++heir) {
      if (script.world.log(heir)->replica().raft()->role() != consensus::raft::Role::candidate) {
        continue;
      }
      return script.status(heir % 4 + 1).term > term;
    }
    return false;
  };
  script.world.leave(0);
  ASSERT_TRUE(script.world.world().run_until(has_asked, 1s, 50us));

  script.world.crash(heir);

  EXPECT_TRUE(script.write(heir % 4 + 1, 1, 15s));
}

TEST(LogTiming, BrokenSparesDoNotBlockAHealthyOne) {
  LogScript script;
  form_timed(script, 3, 7);
  script.world.disk(3)->set_full(true);
  script.world.disk(4)->set_hanging(true);
  script.world.disk(5)->set_hanging(true);

  script.world.crash(1);

  ASSERT_TRUE(script.gets_voters({0, 2, 6}, 18s));
  const consensus::Absentee full{script.world.name(3), consensus::Absentee::Why::stores_nothing};
  EXPECT_THAT(script.status(0).stuck_learners,
              testing::AllOf(testing::SizeIs(3), testing::Contains(full)));
}

TEST(LogTiming, OnlyASilentLeaseEndsWhileLeadersKeepChanging) {
  constexpr Duration ttl = 10s;
  LogScript script({.voter_replace_after = 1h, .snapshot_entries = 1000});
  form_timed(script, 3, 4);
  LogProcess& agent = *script.world.log(3);
  for (const char* const id : {"silent", "renewed"}) {
    registry::MemberSpec spec;
    spec.id = id;
    spec.ttl = ttl;
    agent.join({.group = "locks", .member = spec}, 1s, [](const auto&) {});
  }

  for (const Instant end = script.world.now() + 3 * ttl; script.world.now() < end;) {
    script.world.run_for(2s);
    agent.heartbeat({"locks", "renewed"}, 400ms, [](const auto& answer) {
      EXPECT_TRUE(answer == registry::Heartbeat::renewed);
    });
    script.world.run_for(500ms);
    const std::size_t leader = script.world.leader().value();
    script.leave(leader);
    script.world.restart(leader);
  }

  EXPECT_EQ(agent.registry().find_member({"locks", "silent"}), nullptr);
  EXPECT_NE(agent.registry().find_member({"locks", "renewed"}), nullptr);
}

}  // namespace
}  // namespace rollcall::sim::agreement
