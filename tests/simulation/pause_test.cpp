// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

class Pause : public SimulationTest {
 protected:
  /// After an input that came between a deadline and its timer, as happens on a busy host.
  void freeze_with_a_timer_due(HostId host) {
    bool is_due = false;
    const auto input = [&](auto& to, Instant now, auto& effects) {
      to.on_unreachable({}, gossip::Unreachable::network, now, effects);
      is_due = to.next_deadline() < now;
    };
    ASSERT_TRUE(world().run_until(
        [&] {
          world().give(host, [&](const Turn& turn) { turn.give(input); });
          return is_due;
        },
        5s, 20us));
    world().freeze(host);
  }
};

TEST_P(Pause, BelowTheBudgetFailsNobody) {
  make_joined(10);
  world().run_for(5s);
  const HostId host = draw_host();

  world().freeze(host);
  world().run_for(1500ms);
  world().thaw(host);
  world().run_for(20s);

  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, BelowTheBudgetFailsNobodyAgainAndAgain) {
  make_joined(10);
  world().run_for(5s);

  for (int round = 0; round < 10; ++round) {
    const HostId host = draw_host();
    world().freeze(host);
    world().run_for(1500ms);
    world().thaw(host);
    world().run_for(std::chrono::milliseconds(500 + draw(1500)));
  }
  world().run_for(10s);

  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, ForNineTenthsOfTheTimeFailsNobody) {
  make_joined(5);
  const HostId host = draw_host();

  for (int round = 0; round < 60; ++round) {
    world().freeze(host);
    world().run_for(450ms);
    world().thaw(host);
    world().run_for(50ms);
  }

  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, ThatEndsWithTheSuspicionIsRefuted) {
  make_joined(4);
  world().run_for(5s);
  const HostId host = draw_host();

  world().freeze(host);
  for (int step = 0; step < 1000 && verdicts().count(gossip::EventKind::member_suspect) == 0;
       ++step) {
    world().run_for(10ms);
  }
  world().thaw(host);
  world().run_for(20s);

  EXPECT_GT(verdicts().count(gossip::EventKind::member_suspect), 0U);
  EXPECT_GT(verdicts().count(gossip::EventKind::member_alive), 0U);
  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, BeyondTheBudgetFailsAndThenANewLifeIsAliveEverywhereAtOnce) {
  make_joined(10);
  world().run_for(5s);
  const HostId host = draw_host();
  const LifeId life = cluster_->life(host).id;

  world().freeze(host);
  world().run_for(10s);
  for (const HostId other : world().hosts()) {
    EXPECT_TRUE(other == host || knows_end_of(world().node(other), life));
  }
  world().thaw(host);

  EXPECT_EQ(cluster_->converge(1s), "");
  world().run_for(20s);
  EXPECT_EQ(verdicts().count(gossip::EventKind::member_failed), 9U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, AccusesNobodyOnWaking) {
  make_joined(10);
  world().run_for(5s);
  const HostId host = draw_host();
  std::size_t accusations = 0;
  world().observe([&](const Observation& observation) {
    const auto kind = observation.event.kind;
    const bool accuses =
        kind == gossip::EventKind::member_suspect || kind == gossip::EventKind::member_failed;
    if (accuses && observation.event.name != world().name(host)) ++accusations;
  });

  world().freeze(host);
  world().run_for(std::chrono::milliseconds(200 + draw(10'000)));
  world().thaw(host);
  world().run_for(20s);

  EXPECT_EQ(accusations, 0U);
}

TEST_P(Pause, OfFourSuspicionTimesIsCountedAndMakesNoAccuser) {
  ClusterOptions options{.size = 3};
  options.config.probe_interval = 500ms;
  options.config.probe_timeout = 250ms;
  options.config.suspicion_time = 500ms;
  make_joined(options);
  world().run_for(std::chrono::milliseconds(2000 + draw(500)));
  const HostId host = draw_host();

  world().freeze(host);
  world().run_for(2s);
  world().thaw(host);
  world().run_for(10s);

  const auto& counters = world().node(host).counters();
  EXPECT_EQ(counters.suspicions, 0U);
  EXPECT_EQ(counters.failures, 0U);
  EXPECT_EQ(counters.pauses, 1U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, WithATimerDueIsCountedOnceAtItsFullLength) {
  make_joined(4);
  world().run_for(5s);
  const HostId host = draw_host();

  freeze_with_a_timer_due(host);
  world().run_for(1500ms);
  world().thaw(host);

  EXPECT_GT(world().node(host).lag(), 1490ms);
  world().run_for(10s);
  EXPECT_EQ(world().node(host).counters().pauses, 1U);
}

TEST_P(Pause, WithATimerDueDoesNotCountAgainstASuspect) {
  make_joined(2);
  world().run_for(5s);
  const HostId accuser{0};
  const HostId suspect{1};
  world().freeze(suspect);
  ASSERT_TRUE(world().run_until(
      [&] { return verdicts().count(gossip::EventKind::member_suspect) > 0; }, 5s));

  freeze_with_a_timer_due(accuser);
  world().run_for(1min);
  world().thaw(accuser);
  world().run_for(1s);
  world().thaw(suspect);
  world().run_for(20s);

  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, OfTheAccusersDoesNotCountAgainstASuspect) {
  make_joined(4);
  world().run_for(5s);
  const HostId suspect{3};
  world().freeze(suspect);
  ASSERT_TRUE(world().run_until(
      [&] { return verdicts().count(gossip::EventKind::member_suspect) > 0; }, 5s));

  for (const HostId host : range(0, 3)) world().freeze(host);
  world().run_for(1min);
  for (const HostId host : range(0, 3)) world().thaw(host);
  world().run_for(1s);
  world().thaw(suspect);
  world().run_for(20s);

  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, OfManyAtOnceFailsNobody) {
  make_joined(20);
  world().run_for(5s);

  for (std::uint32_t i = 0; i < 10; ++i) world().freeze(HostId{i});
  world().run_for(1500ms);
  for (std::uint32_t i = 0; i < 10; ++i) world().thaw(HostId{i});
  world().run_for(20s);

  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, OfTheReceivingSideMakesNobodyAnAccuser) {
  make_joined(10);
  world().run_for(5s);
  const HostId host = draw_host();

  world().hold_input(host);
  world().run_for(1500ms);
  world().release_input(host);
  world().run_for(20s);

  EXPECT_EQ(failures(), 0U);
  EXPECT_EQ(cluster_->converge(1s), "");
}

TEST_P(Pause, OfTheReceivingSideFailsNobodyElseHoweverLong) {
  make_joined(10);
  world().run_for(5s);
  const HostId host = draw_host();
  std::vector<std::string> failed;
  world().observe([&](const Observation& observation) {
    if (observation.event.kind == gossip::EventKind::member_failed) {
      failed.push_back(observation.event.name);
    }
  });

  world().hold_input(host);
  world().run_for(10s);
  world().release_input(host);

  EXPECT_EQ(cluster_->converge(2s), "");
  world().run_for(20s);
  EXPECT_TRUE(std::ranges::all_of(failed, [&](const std::string& name) {
    return name == world().name(host);
  })) << failed.front();
}

INSTANTIATE_TEST_SUITE_P(Seeds, Pause, testing::ValuesIn(seeds(50)), seed_name);

}  // namespace
}  // namespace rollcall::sim
