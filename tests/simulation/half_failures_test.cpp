// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Voters that answer but do not work, and voters that leave together (docs/guarantees.md).
#include <gmock/gmock.h>

#include "lab/sim/agreement/trial.hpp"
#include "log_script_test.hpp"
#include "objections_test.hpp"

namespace rollcall::sim::agreement {
namespace {

using testing::HasSubstr;

/// Nine members, of which the first three vote. The parameter is the seed.
class HalfFailure : public testing::TestWithParam<std::uint64_t>, public LogScript {
 protected:
  static constexpr std::size_t size = 9;

  HalfFailure() : LogScript({.seed = GetParam(), .voter_replace_after = 10s}) {}
  void SetUp() override {
    start({.begins_alone = true, .zone = "eu-central-1a"});
    start({.zone = "eu-central-1b"});
    start({.zone = "eu-central-1c"});
    ASSERT_TRUE(gets_voters({0, 1, 2}));
    while (world.size() < size) start({.zone = "eu-central-1a"});
    world.run_for(10s);
    ASSERT_TRUE(converges());
    ASSERT_EQ(voters(), (Members{0, 1, 2}));
  }

  [[nodiscard]] std::size_t leader() const { return world.leader().value(); }
  [[nodiscard]] std::size_t other_voter(std::size_t which = 1) const {
    return (leader() + which) % 3;
  }
  /// Until one write through each of the others is answered.
  Duration time_to_write_without(std::size_t faulty) {
    const Instant began = world.now();
    for (std::size_t member = 0; member < size; ++member) {
      EXPECT_TRUE(member == faulty || write(member)) << world.name(member);
    }
    return world.now() - began;
  }
  void write_for(Duration time, const std::function<void()>& look) {
    for (const Instant end = world.now() + time; world.now() < end; world.run_for(200ms)) {
      ASSERT_TRUE(write(size - 1));
      look();
    }
  }
};

TEST_P(HalfFailure, AVoterWhoseDiskHangsIsUnreadyAndHoldsNobodyUp) {
  const std::size_t faulty = other_voter();
  const Instant began = world.now();
  world.disk(faulty)->set_hanging(true);

  EXPECT_LT(time_to_write_without(faulty), 2s);
  world.run_for(began + 3s - world.now());
  EXPECT_THAT(world.why_not_ready(faulty), HasSubstr("disk hangs"));
  EXPECT_THAT(to_text(status(faulty).trouble), HasSubstr("disk hangs"));
  EXPECT_THAT(world.log(faulty)->warnings(), testing::ElementsAre(HasSubstr("disk hangs")));
  world.run_for(1s);
  EXPECT_THAT(to_text(status(leader()).voters_lack),
              HasSubstr(world.name(faulty) + " (runs, but stores"));

  world.disk(faulty)->set_hanging(false);
  EXPECT_TRUE(
      soon([&] { return is_ready(faulty) && to_text(status(leader()).voters_lack).empty(); }, 3s));
  EXPECT_EQ(voters(), (Members{0, 1, 2}));
}

TEST_P(HalfFailure, WritesGoOnWithinTwoSecondsWhenAllConnectionsDie) {
  for (std::size_t member = 0; member < size; ++member) {
    ASSERT_TRUE(write(member));
    const Instant began = world.now();
    world.silence_streams();

    EXPECT_TRUE(write(member));
    EXPECT_LT(world.now() - began, 2s) << world.name(member);
    world.run_for(2s);
  }
}

TEST_P(HalfFailure, ALeaderWhoseDiskHangsIsUnreadyAndTheOthersGoOn) {
  const std::size_t faulty = leader();
  world.disk(faulty)->set_hanging(true);

  EXPECT_LT(time_to_write_without(faulty), 3s);
  EXPECT_TRUE(soon([&] { return !is_ready(faulty); }, 2s));
}

TEST_P(HalfFailure, FollowersLeaveAVoterThatIsCutOffFromTheOtherVoters) {
  const std::size_t faulty = other_voter();
  for (const std::size_t other : {leader(), other_voter(2)}) {
    world.cut(faulty, other);
    world.cut(other, faulty);
  }

  EXPECT_LT(time_to_write_without(faulty), 2s);
  EXPECT_TRUE(soon([&] { return !is_ready(faulty); }, 3s));
}

TEST_P(HalfFailure, FollowersDoNotWaitForAVoterThatHasFallenSilent) {
  for (std::size_t faulty = 0; faulty < 3; ++faulty) {
    world.partition({faulty});
    EXPECT_LT(time_to_write_without(faulty), 2s) << world.name(faulty);
    world.mend_network();
    world.run_for(20s);
  }
}

/// It is the only member of its zone, and so the best candidate for its own seat.
TEST_P(HalfFailure, AVoterWhoseDiskHangsIsReplacedOnceAndStaysOut) {
  const std::size_t faulty = leader() == 2 ? 1 : 2;
  world.disk(faulty)->set_hanging(true);
  write_for(15s, [] {});
  const Members replaced = voters();

  EXPECT_EQ(replaced.size(), 3U);
  EXPECT_FALSE(replaced.contains(faulty));
  write_for(40s, [&] { ASSERT_EQ(voters(), replaced); });
}

TEST_P(HalfFailure, VotersThatRunButCannotElectAreNotCalledMissing) {
  for (const std::size_t voter : voters()) world.disk(voter)->set_hanging(true);
  const std::size_t former = leader();
  world.pause(former);
  world.run_for(700ms);
  world.resume(former);

  ASSERT_FALSE(write(size - 1, 1, 15s));

  EXPECT_THAT(to_text(status(size - 1).trouble),
              HasSubstr("none is known to lead, although all are listed"));
}

TEST_P(HalfFailure, SlowDisksEverywhereReplaceNoVoter) {
  world.set_disk_delay(500ms);

  write_for(40s, [&] {
    if (world.leader()) {
      ASSERT_EQ(voters(), (Members{0, 1, 2}));
    }
  });
}

TEST_P(HalfFailure, TwoVotersThatLeaveTogetherAreBothReplaced) {
  const Members leavers{other_voter(1), other_voter(2)};
  for (const std::size_t one : leavers) world.leave(one, consensus::Departure::leave);

  ASSERT_TRUE(soon([&] {
    return std::ranges::none_of(leavers, [&](std::size_t one) { return world.is_running(one); });
  }));
  EXPECT_TRUE(write(size - 1, 1, 3s));
  for (const std::size_t one : leavers) EXPECT_FALSE(voters().contains(one));
}

TEST_P(HalfFailure, AVoterThatReturnsIsNotUpToDateBeforeItHasWhatItMissed) {
  const std::size_t absent = other_voter();
  world.crash(absent);
  ASSERT_TRUE(write(leader(), 300));
  const std::uint64_t committed = status(leader()).commit;
  world.degrade_network(20ms, 0);
  world.restart(absent);

  ASSERT_TRUE(soon([&] {
    return world.log(absent) != nullptr && consensus::may_name_leader(status(absent).stale_for);
  }));
  EXPECT_GE(status(absent).applied, committed);
}

/// The commit index is not stored, so the first leader after that names too low a one.
TEST_P(HalfFailure, AfterAPowerCutNobodyIsUpToDateBeforeItHasWhatWasCommitted) {
  ASSERT_TRUE(write(leader(), 10));
  const std::uint64_t committed = status(leader()).commit;
  for (std::size_t member = 0; member < size; ++member) world.crash(member);
  world.set_disk_delay(50ms);
  for (std::size_t member = 0; member < size; ++member) world.restart(member);

  Members up_to_date;
  EXPECT_TRUE(soon([&] {
    for (std::size_t member = 0; member < size; ++member) {
      if (world.log(member) != nullptr && consensus::may_name_leader(status(member).stale_for) &&
          up_to_date.insert(member).second) {
        EXPECT_GE(status(member).applied, committed) << world.name(member);
      }
    }
    return up_to_date.size() == size;
  }));
}

TEST_P(HalfFailure, WritesAndReadsGoRoundACutPathToTheLeader) {
  const std::size_t first = leader();
  for (const std::size_t member : {other_voter(), size - 1}) {
    world.cut(member, first);
    world.cut(first, member);
    ASSERT_TRUE(write(first));
    EXPECT_TRUE(write(member, 1, 8s));
    for (int round = 0; round < 20; ++round) {
      world.run_for(2s);
      ASSERT_TRUE(write(member, 1, 500ms)) << world.name(member) << " in round " << round;
    }
    const auto is_read = std::make_shared<bool>(false);
    world.log(member)->read(1s, [is_read](const auto& result) { *is_read = result.has_value(); });
    EXPECT_TRUE(soon([&] { return *is_read; }, 1s));
    world.mend_network();
    world.run_for(5s);
  }
}

TEST_P(HalfFailure, ARefusedCloneStaysOutWhileTheOriginalRestarts) {
  const std::size_t original = other_voter();
  const std::size_t clone = world.add({.name = world.name(original)});
  world.restart(clone, world.machine(original).directory);
  world.run_for(5s);
  EXPECT_TRUE(world.machine(clone).directory.is_clone);
  EXPECT_THAT(warnings, HasSubstr("its machine was cloned"));

  world.crash(original);
  world.run_for(1min);
  EXPECT_EQ(world.local(clone).node().phase(), Phase::conflict);
  world.start(original);
  EXPECT_TRUE(soon([&] { return is_ready(original); }));
}

TEST_P(HalfFailure, TheLeaderReportsAVoterThatWentBackToACopyButNotOneThatRestarted) {
  const std::size_t voter = other_voter();
  const DataDirectory copy = world.machine(voter).directory;
  ASSERT_TRUE(write(leader(), 5));
  world.restart(voter);
  world.run_for(5s);
  EXPECT_THAT(world.log(leader())->warnings(), testing::IsEmpty());

  world.restart(voter, copy);
  world.run_for(5s);
  EXPECT_THAT(world.log(leader())->warnings(),
              testing::ElementsAre(HasSubstr(world.name(voter) + " has lost log entries")));
  EXPECT_TRUE(converges());
}

TEST_P(HalfFailure, AVoterWritesRoundACutPathAlsoIfNobodyElseWrites) {
  const std::size_t voter = other_voter();
  world.cut(voter, leader());
  world.cut(leader(), voter);
  world.run_for(10s);
  EXPECT_TRUE(write(voter, 1, 2s));
}

INSTANTIATE_TEST_SUITE_P(Seeds, HalfFailure, testing::Values(1, 2, 3));

TEST(RestartedLeader, IsNotReadyWhileItsDeadProcessLeadsTheView) {
  LogScript script;
  script.start({.begins_alone = true});
  script.world.set_disk_delay(200ms);
  for (int round = 0; round < 10; ++round) {
    script.world.run_for(5s);
    const std::uint64_t before = script.world.log(0)->registry().cluster().number();
    ASSERT_GT(before, 0U);

    script.world.restart(0);

    ASSERT_TRUE(script.soon([&] { return script.is_ready(0); }, 3s));
    EXPECT_GT(script.world.log(0)->registry().cluster().number(), before) << "round " << round;
  }
}

TEST(LateNetwork, AnIntroducerWithAnEmptyDiskBeginsNoSecondLog) {
  LogScript script;
  for (int i = 0; i < 3; ++i) {
    script.world.add({.begins_alone = true, .begin_silence = 3s, .waits_for_seeds = true});
  }
  script.world.start(0);
  ASSERT_TRUE(script.gets_voters({0}, 4s)) << "hosts that refuse the connection have answered";
  script.world.heal();
  ASSERT_TRUE(script.gets_voters({0, 1, 2}));
  ASSERT_TRUE(script.write(0));  // which commits the change of the voters
  const consensus::LogId log = script.status(0).log;

  script.world.partition({0});
  script.world.restart(0, Directory::lost);
  script.world.run_for(1min);

  EXPECT_TRUE(script.status(0).log.is_nobody());
  EXPECT_THAT(script.world.why_not_ready(0), HasSubstr("members to join are silent"));
  script.world.mend_network();
  EXPECT_TRUE(script.converges());
  EXPECT_EQ(script.status(0).log, log);
  EXPECT_EQ(script.checkers.text(), "");
}

TEST(TwoLeaveWithoutASpare, BothAreStillNeededAndTheThirdKnowsIt) {
  LogScript script;
  for (int i = 0; i < 3; ++i) script.start({.begins_alone = i == 0});
  ASSERT_TRUE(script.gets_voters({0, 1, 2}));
  script.world.run_for(5s);
  for (const std::size_t one : {0U, 1U}) {
    script.world.log(one)->prepare_to_leave(consensus::Departure::leave);
  }
  for (const std::size_t one : {0U, 1U}) {
    ASSERT_TRUE(script.soon([&] { return script.world.log(one)->replica().has_handed_over(); }));
    script.world.command(one, gossip::LeaveCommand{});
  }
  script.world.run_for(5s);
  EXPECT_TRUE(script.status(0).is_still_needed && script.status(1).is_still_needed);
  EXPECT_NE(to_text(script.status(2).unready) + to_text(script.status(2).voters_lack), "");
}

TEST(LastSurvivor, NamesTheMissingVotersAndStopsOfferingTheirServices) {
  LogScript script;
  script.start({.begins_alone = true});
  script.start();
  script.start();
  ASSERT_TRUE(script.gets_voters({0, 1, 2}));
  script.world.run_for(10s);
  const auto& long_suspects = script.world.local(0).long_suspects();

  for (const std::size_t one : {1U, 2U}) script.world.crash(one, Death::host);
  script.world.run_for(15s);
  EXPECT_THAT(long_suspects, testing::IsEmpty());
  script.world.run_for(15s);

  EXPECT_EQ(long_suspects.size(), 2U);
  EXPECT_THAT(to_text(script.status(0).trouble), HasSubstr(script.world.name(2) + " (suspect)"));
  EXPECT_THAT(to_text(script.status(0).trouble), HasSubstr("rollcall recover"));
  script.world.heal();
  EXPECT_TRUE(script.soon([&] { return long_suspects.empty(); }, 5s));
}

TEST_P(HalfFailure, AMemberThatHearsButIsNotHeardIsUnreadyWhileItsWriteWaits) {
  const std::size_t mute = other_voter();
  for (std::size_t other = 0; other < size; ++other) world.cut(mute, other);
  world.log(mute)->join({.group = "jobs", .member = {.id = "late", .address = "10.0.0.1:1"}}, 20s,
                        [](const auto&) {});

  world.run_for(3s);

  EXPECT_FALSE(is_ready(mute));
  world.mend_network();
  EXPECT_TRUE(soon([&] { return is_ready(mute); }));
}

TEST(HalfFailureTrial, ALeaderOfTheClusterThatIsCutOffStopsNamingItself) {
  CheckedTrial trial({.members = 5, .voter_replace_after = 30s}, {.clients = 0, .groups = 1});
  WholeCluster& world = trial.world();
  trial.begin();
  ASSERT_TRUE(world.run_until([&] { return trial.missing().empty(); }, 20s));
  world.run_for(15s);
  const std::size_t leader =
      world.find(world.log(0)->registry().cluster().leader()->spec.id()).value();

  world.partition({leader});
  world.run_for(30s);

  EXPECT_FALSE(consensus::may_name_leader(world.log(leader)->status().stale_for));
  EXPECT_THAT(trial.violations(), testing::Not(HasSubstr("one-leader: ")));
}

}  // namespace
}  // namespace rollcall::sim::agreement
