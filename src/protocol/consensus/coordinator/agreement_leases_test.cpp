// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>

#include <gtest/gtest.h>

#include "base/leading.hpp"
#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/consensus/coordinator/agreement_world_test.hpp"

namespace rollcall::consensus {
namespace {

class LeasesTest : public testing::Test {
 protected:
  LeasesTest() {
    world.lead("m00"_host);
    world.run(1s);
    world.join("m02"_host, "jobs", client("a"_id, 2s));
    world.run(100ms);
  }
  ~LeasesTest() override { world.check(); }
  [[nodiscard]] bool holds(const std::string& at = "m00"_host) const {
    return world.holds(at, "jobs", "a"_id);
  }
  /// Heartbeats at a member every 500 ms.
  void beat(const std::string& at, Duration time) {
    for (Duration spent{}; spent < time; spent += 500ms) {
      const auto token = world.heartbeat(at, "jobs", "a"_id);
      world.run(500ms);
      EXPECT_EQ(world.answer(token), "renewed");
    }
  }

  AgreementWorld world;  // NOLINT(readability-identifier-naming)
};

TEST_F(LeasesTest, EvictsWhoIsSilent) {
  world.run(1880ms);
  EXPECT_TRUE(holds());
  world.run(200ms);
  EXPECT_FALSE(holds());
  EXPECT_EQ(world.registry("m01"_host).find("jobs")->cause(), registry::Cause::expired);
  const auto late = world.heartbeat("m02"_host, "jobs", "a"_id);
  world.run(100ms);
  EXPECT_EQ(world.answer(late), "no-such-lease");
}

TEST_F(LeasesTest, RenewsByHeartbeatsAtAnyMember) {
  const std::size_t proposals = world.proposals;
  beat("m00"_host, 3s);
  beat("m02"_host, 3s);
  EXPECT_TRUE(holds());
  EXPECT_EQ(world.proposals, proposals);
}

TEST_F(LeasesTest, AnswersOnlyAfterAConfirmation) {
  world.is_read_held = true;
  const auto own = world.heartbeat("m00"_host, "jobs", "a"_id);
  const auto first = world.heartbeat("m02"_host, "jobs", "a"_id);
  world.run(10ms);
  const auto second = world.heartbeat("m01"_host, "jobs", "a"_id);
  world.run(100ms);
  // All that came after the first share one read, which is asked when the first's is answered.
  EXPECT_EQ(world.held_reads.size(), 1U);
  EXPECT_EQ(world.answer(own), "");
  world.held_reads[0]();
  world.run(10ms);
  EXPECT_EQ(world.answer(own), "renewed");
  EXPECT_EQ(world.answer(first), "");
  ASSERT_EQ(world.held_reads.size(), 2U);
  world.held_reads[1]();
  world.run(10ms);
  EXPECT_EQ(world.answer(first), "renewed");
  EXPECT_EQ(world.answer(second), "renewed");
}

TEST_F(LeasesTest, IsNotRenewedByADeposedLeader) {
  world.usurp("m01"_host);
  world.run(100ms);
  ASSERT_TRUE(world.hosts.at("m00"_host).agreement->leadership().is_leading);
  const auto lost = world.heartbeat("m00"_host, "jobs", "a"_id, 300ms);
  world.run(400ms);
  EXPECT_EQ(world.answer(lost), "timeout");
  // As soon as it learns who leads, it asks there.
  const auto kept = world.heartbeat("m00"_host, "jobs", "a"_id, 2s);
  world.run(100ms);
  EXPECT_EQ(world.answer(kept), "");
  world.reconnect("m00"_host);
  world.run(100ms);
  EXPECT_EQ(world.answer(kept), "renewed");
}

TEST_F(LeasesTest, TellsOthersToAskAgainWhenItLeadsNoLonger) {
  world.is_read_held = true;
  const auto token = world.heartbeat("m02"_host, "jobs", "a"_id, 2s);
  world.run(100ms);
  world.is_read_held = false;
  world.lead("m01"_host);
  world.run(100ms);
  EXPECT_EQ(world.answer(token), "renewed");
}

TEST_F(LeasesTest, WaitsForALeader) {
  world.lead_nobody();
  world.run(10ms);
  const auto early = world.heartbeat("m02"_host, "jobs", "a"_id, 100ms);
  const auto patient = world.heartbeat("m02"_host, "jobs", "a"_id, 2s);
  world.run(500ms);
  EXPECT_EQ(world.answer(early), "no-leader");
  world.lead("m02"_host);
  world.run(100ms);
  EXPECT_EQ(world.answer(patient), "renewed");
}

TEST_F(LeasesTest, AsksAgainWhenAFrameIsLost) {
  int lost = 1;
  world.drops = [&](const std::string&, const std::string&, const Frame& frame) {
    return std::holds_alternative<Renew>(frame) && lost-- > 0;
  };
  const auto token = world.heartbeat("m02"_host, "jobs", "a"_id, 1500ms);
  world.run(1500ms);
  EXPECT_EQ(world.answer(token), "renewed");
}

TEST_F(LeasesTest, GivesEveryLeaseItsWholeTimeUnderANewLeader) {
  world.run(1500ms);
  world.lead("m01"_host);
  world.run(1900ms);
  EXPECT_TRUE(holds());
  world.run(300ms);
  EXPECT_FALSE(holds());
}

/// The heartbeat came in time, and was read after the deadline.
TEST_F(LeasesTest, EvictsNobodyWhoseHeartbeatCameWhileTheLeaderSlept) {
  world.run(1200ms);
  world.doze("m00"_host);
  const auto token = world.heartbeat("m02"_host, "jobs", "a"_id, 2s);
  world.run(1s);
  world.wake("m00"_host);
  world.run(100ms);
  EXPECT_EQ(world.answer(token), "renewed");
  EXPECT_TRUE(holds());
  world.run(2500ms);
  EXPECT_FALSE(holds());
}

TEST_F(LeasesTest, GivesEveryLeaseItsWholeTimeAfterAPause) {
  world.run(1500ms);
  world.doze("m00"_host);
  world.run(2s);
  world.wake("m00"_host);
  world.run(1900ms);
  EXPECT_TRUE(holds());
  world.run(300ms);
  EXPECT_FALSE(holds());
}

TEST_F(LeasesTest, CountsNoPartOfAPauseAgainstALease) {
  world.run(1500ms);  // 400 ms are left
  world.doze("m00"_host);
  world.run(700ms);
  world.wake("m00"_host);
  world.run(400ms);
  EXPECT_TRUE(holds());
  world.run(1800ms);
  EXPECT_FALSE(holds());
}

TEST_F(LeasesTest, EvictsThoughTheFirstProposalWasLost) {
  world.run(1800ms);
  world.is_deaf = true;
  world.run(500ms);
  EXPECT_TRUE(holds());
  world.is_deaf = false;
  world.run(1s);
  EXPECT_FALSE(holds());
}

TEST_F(LeasesTest, EvictsSoonThoughTheFirstProposalWasRefused) {
  world.run(1880ms);
  world.refuse_next = {LogRefusal::overloaded};

  world.run(200ms);

  EXPECT_TRUE(world.refuse_next.empty());
  EXPECT_FALSE(holds());
}

TEST_F(LeasesTest, LeavesAloneWhoJoinsWhileItsEvictionIsUnderWay) {
  world.run(1800ms);
  world.is_deaf = true;
  world.run(300ms);
  world.is_deaf = false;
  const auto again = world.join("m02"_host, "jobs", client("a"_id, 10s));
  world.run(2s);
  EXPECT_EQ(world.answer(again), "done");
  EXPECT_TRUE(holds());
}

TEST_F(LeasesTest, EvictsNobodyOnceDeposed) {
  world.run(1800ms);
  world.is_deaf = true;
  world.run(300ms);
  world.lead("m01"_host);
  world.run(100ms);
  world.is_deaf = false;
  beat("m02"_host, 4s);
  EXPECT_TRUE(holds());
}

TEST_F(LeasesTest, MarksItsDecisionsWithItsTerm) {
  Agreement& leader = *world.hosts.at("m00"_host).agreement;
  AgreementEffects effects;
  const Instant due = leader.next_deadline();
  leader.on_deadline(due, effects);
  ASSERT_EQ(effects.size(), 1U);
  const auto& proposal = std::get<ProposeToLog>(effects[0]);
  EXPECT_EQ(proposal.term, world.term);
  EXPECT_TRUE(leader.is_current(proposal));
  // Deposed before it was performed: another leader must not get it.
  const Leadership other{.is_leading = false, .term = world.term + 1, .leader = "m01"_host};
  leader.on_log(other, due, effects);
  EXPECT_FALSE(leader.is_current(std::get<ProposeToLog>(effects[0])));
  world.now += 2s;
}

TEST_F(LeasesTest, RefusesMoreHeartbeatsThanItCanHold) {
  AgreementWorld small(
      {.configure = [](AgreementConfig& config) { config.heartbeats_open_max = 2; }});
  small.heartbeat("m01"_host, "jobs", "a"_id);
  small.heartbeat("m01"_host, "jobs", "b"_id);
  EXPECT_EQ(small.answer(small.heartbeat("m01"_host, "jobs", "c"_id)), "overloaded");
}

registry::MemberSpec checked(const std::string& id) {
  registry::MemberSpec spec = client(id);
  spec.check = {.kind = registry::CheckKind::tcp,
                .target = "10.0.0.1:80",
                .interval = 1s,
                .timeout = 500ms,
                .misses = 3};
  return spec;
}

/// Thirty clients with checks, over four members.
class ChecksTest : public testing::Test {
 protected:
  ChecksTest() : world({.members = 4}) {
    world.lead("m00"_host);
    world.run(1s);
    for (int i = 0; i < 30; ++i) {
      world.join("m01"_host, "jobs", checked(id_named("c" + std::to_string(i))));
    }
    world.run(200ms);
  }
  ~ChecksTest() override { world.check(); }
  /// Everybody is looked after by exactly the responsible member.
  void expect_covered() {
    std::size_t count = 0;
    for (const auto& [name, host] : world.hosts) {
      if (world.dead.contains(name)) continue;
      for (const auto& [key, granted] : host.checking) {
        EXPECT_EQ(world.registry("m00"_host).responsible("jobs", key.substr(5)), name);
        EXPECT_EQ(world.registry("m00"_host).find("jobs")->find(key.substr(5))->granted, granted);
        ++count;
      }
    }
    EXPECT_EQ(count, world.registry("m00"_host).find("jobs")->size());
  }
  registry::LeaseName lease_at(const std::string& name) {
    const auto& [key, granted] = *world.hosts.at(name).checking.begin();
    return {.group = "jobs", .id = key.substr(5), .granted = granted};
  }

  AgreementWorld world;  // NOLINT(readability-identifier-naming)
};

TEST_F(ChecksTest, SharesThemOut) {
  expect_covered();
  for (const auto& [name, host] : world.hosts) EXPECT_FALSE(host.checking.empty()) << name;
}

TEST_F(ChecksTest, TakesOverWhatAFailedMemberLookedAfter) {
  const std::size_t before = world.hosts.at("m01"_host).checks.size();
  const std::size_t orphans = world.hosts.at("m03"_host).checking.size();
  world.kill("m03"_host);
  world.tell_peers();
  world.run(2s);
  ASSERT_EQ(world.registry("m00"_host).cluster().size(), 3U);
  expect_covered();
  EXPECT_LE(world.hosts.at("m01"_host).checks.size(), before + orphans);
}

TEST_F(ChecksTest, GivesANewMemberItsShare) {
  world.peers["m03"_host].state = Peer::State::left;
  world.tell_peers();
  world.run(1s);
  ASSERT_EQ(world.registry("m00"_host).cluster().size(), 3U);
  expect_covered();
  world.peers["m03"_host] = peer_of("m03"_host, 2);
  world.tell_peers();
  world.run(1s);
  expect_covered();
  EXPECT_FALSE(world.hosts.at("m03"_host).checking.empty());
  world.peers["m02"_host].life = life(2);  // a quick restart moves nothing
  world.tell_peers();
  world.run(1s);
  expect_covered();
}

TEST_F(ChecksTest, EndsWithTheClientAndFollowsItsLease) {
  world.leave("m00"_host, "jobs", "c1");
  world.join("m00"_host, "jobs",
             checked("c2"));                     // says nothing new, but the lease has another name
  world.join("m00"_host, "jobs", client("c3"));  // without a check now
  world.run(100ms);
  world.leave("m00"_host, "jobs", "c3");
  world.run(100ms);
  expect_covered();
}

TEST_F(ChecksTest, EvictsWhomTheResponsibleMemberFindsFailed) {
  for (const std::string& name : {"m00"_host, "m01"_host}) {
    const registry::LeaseName lease = lease_at(name);
    world.check_failed(name, lease);
    world.check_failed(name, lease);
    world.run(100ms);
    EXPECT_FALSE(world.holds("m02"_host, "jobs", lease.id));
    EXPECT_EQ(world.registry("m02"_host).find("jobs")->cause(), registry::Cause::check_failed);
  }
  expect_covered();
}

TEST_F(ChecksTest, BelievesNobodyElse) {
  const registry::LeaseName lease = lease_at("m01"_host);
  world.check_failed("m02"_host, lease);
  AgreementEffects effects;
  world.hosts.at("m00"_host)
      .agreement->on_frame("m02"_host, CheckFailed{lease}, world.now, effects);
  registry::LeaseName other = lease;
  ++other.granted;
  world.hosts.at("m00"_host)
      .agreement->on_frame("m01"_host, CheckFailed{other}, world.now, effects);
  EXPECT_TRUE(effects.empty());
  world.run(1s);
  EXPECT_TRUE(world.holds("m02"_host, "jobs", lease.id));
}

TEST_F(ChecksTest, BeginsAnewAfterASnapshot) {
  world.hosts.at("m02"_host).is_cut_off = true;
  world.leave("m00"_host, "jobs", "c1");
  world.run(100ms);
  world.restore("m02"_host, "m00"_host);
  world.reconnect("m02"_host);
  world.run(100ms);
  EXPECT_EQ(world.hosts.at("m02"_host).resets, 1U);
  expect_covered();
}

/// Twelve clients at 127.0.0.1 that joined through m01. Only m02 shares its host.
class LocalChecksTest : public testing::Test {
 protected:
  static constexpr std::size_t clients = 12;

  LocalChecksTest() : world({.members = 4}) {
    world.peers["m01"_host].address = "[fd00::2]:7420";
    world.peers["m02"_host].address = "[fd00::2]:7421";
    world.tell_peers();
    world.lead("m00"_host);
    world.run(1s);
    for (std::size_t i = 0; i < clients; ++i) {
      registry::MemberSpec spec = checked(id_named("c" + std::to_string(i)));
      spec.check.target = "127.0.0.1:9021";
      spec.check = to_stored(
          registry::LocalCheck{.member = "m01"_host, .host = "[fd00::2]", .check = spec.check});
      world.join("m01"_host, "jobs", spec);
    }
    world.run(200ms);
  }
  ~LocalChecksTest() override { world.check(); }
  void fail(const std::string& name) {
    world.kill(name);
    world.tell_peers();
    world.run(2s);
  }
  /// How many clients these members check in that way.
  std::size_t count(std::initializer_list<std::string> names, const std::string& host) {
    std::size_t found = 0;
    for (const std::string& name : names) {
      for (const auto& [key, granted] : world.hosts.at(name).checking) {
        const BeginCheck& begun = world.hosts.at(name).begun.at(key);
        EXPECT_EQ(begun.check.kind, registry::CheckKind::tcp);
        EXPECT_EQ(begun.check.target, "127.0.0.1:9021");
        EXPECT_EQ(begun.host, host);
        ++found;
      }
    }
    return found;
  }

  AgreementWorld world;  // NOLINT(readability-identifier-naming)
};

TEST_F(LocalChecksTest, RunAtTheMemberThatTookTheJoin) {
  EXPECT_EQ(count({"m01"_host}, ""), clients);
  EXPECT_EQ(count({"m00"_host, "m02"_host, "m03"_host}, ""), 0U);
}

TEST_F(LocalChecksTest, StayOnTheHostWhenThatMemberFails) {
  fail("m01"_host);

  EXPECT_EQ(count({"m02"_host}, ""), clients);
}

TEST_F(LocalChecksTest, AskTheHostFromOutsideWhenItHasNoMember) {
  fail("m01"_host);
  fail("m02"_host);

  EXPECT_EQ(count({"m00"_host, "m03"_host}, "[fd00::2]"), clients);
}

TEST_F(LocalChecksTest, FromOutsideLeaveTheAgentTimeToRestart) {
  fail("m01"_host);
  fail("m02"_host);
  const auto fail_all_checks = [&] {
    for (const std::string& name : {"m00"_host, "m03"_host}) {
      const auto checking = world.hosts.at(name).checking;
      for (const auto& [key, granted] : checking) {
        world.check_failed(name, {.group = "jobs", .id = key.substr(5), .granted = granted});
      }
    }
    world.run(1s);
  };

  world.run(25s);
  fail_all_checks();
  EXPECT_EQ(count({"m00"_host, "m03"_host}, "[fd00::2]"), clients);

  world.run(5s);
  fail_all_checks();
  EXPECT_EQ(count({"m00"_host, "m03"_host}, "[fd00::2]"), 0U);
}

TEST_F(LocalChecksTest, EvictOnlyOnThatMembersWord) {
  const auto [key, granted] = *world.hosts.at("m01"_host).checking.begin();
  const registry::LeaseName lease{.group = "jobs", .id = key.substr(5), .granted = granted};

  for (const std::string& other : {"m02"_host, "m03"_host}) {
    AgreementEffects effects;
    world.hosts.at("m00"_host).agreement->on_frame(other, CheckFailed{lease}, world.now, effects);
    EXPECT_TRUE(effects.empty());
  }
  world.check_failed("m01"_host, lease);
  world.run(100ms);

  EXPECT_FALSE(world.holds("m03"_host, "jobs", lease.id));
  EXPECT_EQ(world.registry("m03"_host).find("jobs")->cause(), registry::Cause::check_failed);
}

}  // namespace
}  // namespace rollcall::consensus
