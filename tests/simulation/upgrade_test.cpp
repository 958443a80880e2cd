// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Clusters in which members of two versions live together: on the way to the later one, half of the
// way, and back. The earlier one is the same code, told to speak as version 1 did.
#include <string>

#include "protocol/gossip/facts/tags.hpp"
#include "protocol/wire/versions.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

constexpr std::uint8_t version_before = 1;

class Upgrade : public SimulationTest {
 protected:
  /// Seven members of the version before.
  void make_old(double loss = 0) {
    gossip::Config config;
    config.protocol = version_before;
    config.protocol_untold = version_before;
    make_joined({.size = 7, .world = {.link = {.loss = loss}}, .config = config});
  }
  /// Stops the host's member as an operator would, and starts it with the other version.
  void replace(HostId host, std::uint8_t version) {
    const gossip::CommandId leave = world().command(host, gossip::LeaveCommand{});
    ASSERT_TRUE(world().run_until([&] { return world().outcome(leave) != nullptr; }, 10s));
    world().crash(host);
    gossip::Config config = world().config(host);
    config.protocol = version;
    config.tags.erase(std::string(wire::version_tag));
    if (version > version_before) config.tags[std::string(wire::version_tag)] = "1-2 0.2.0";
    world().set_config(host, config);
    world().restart(host, Disk::kept, {world().seed_of(HostId{host == HostId{0} ? 1U : 0U})});
    ASSERT_EQ(cluster_->converge(10s), "");
  }
  void upgrade(HostId host) { replace(host, wire::protocol_latest); }

  void change_settings(HostId host, Duration probe_interval) {
    world().command(host,
                    gossip::ChangeSettingsCommand{.change = {.probe_interval = probe_interval},
                                                  .scope = gossip::SettingsScope::cluster,
                                                  .expected_number = std::nullopt});
    world().run_for(2s);
    for (const HostId other : world().hosts()) {
      EXPECT_EQ(world().node(other).config().probe_interval, probe_interval) << world().name(other);
    }
  }
  void set_text(HostId host, const std::string& text) {
    wire::Tags tags = world().config(host).tags;
    tags["text"] = text;
    world().command(host, gossip::SetTagsCommand{tags});
    world().run_for(2s);
  }
  /// What of that tag one member knows of another.
  [[nodiscard]] std::string text_of(HostId host, HostId observer) {
    const gossip::MemberTable& table = world().node(observer).members();
    const auto text = gossip::tag_of(table, *table.find(world().name(host)), "text");
    return std::string(text.value_or(""));
  }
  /// Nobody was told what it cannot read.
  void expect_nothing_refused() {
    for (const HostId host : world().hosts()) {
      if (!world().is_running(host)) continue;
      EXPECT_EQ(world().node(host).counters().datagrams_refused, 0U) << world().name(host);
    }
  }
};

TEST_P(Upgrade, OneByOneFailsNobodyAndLosesNothing) {
  make_old(0.05);
  const std::string text(3000, 'x');

  for (std::uint32_t i = 0; i < 7; ++i) {
    upgrade(HostId{i});
    change_settings(draw_host(), 1s + std::chrono::milliseconds(i));
    if (i < 2) continue;
    if (i == 2) set_text(HostId{0}, text);
    EXPECT_EQ(text_of(HostId{0}, HostId{i}), text) << "a member that came later";
    expect_nothing_refused();
  }

  EXPECT_EQ(failures(), 0U);
}

TEST_P(Upgrade, OnAGoodNetworkMakesNobodyASuspect) {
  make_old();

  for (std::uint32_t i = 0; i < 7; ++i) upgrade(HostId{i});
  world().run_for(10s);

  EXPECT_EQ(verdicts().count(gossip::EventKind::member_suspect), 0U);
}

TEST_P(Upgrade, HalfOfTheWayIsAPlaceToStay) {
  make_old();
  for (std::uint32_t i = 0; i < 4; ++i) upgrade(HostId{i});
  set_text(HostId{1}, std::string(5000, 'y'));
  world().run_for(10min);

  EXPECT_EQ(text_of(HostId{1}, HostId{3}), std::string(5000, 'y'));
  EXPECT_EQ(text_of(HostId{1}, HostId{5}), "") << "that version knows no facts";
  change_settings(HostId{5}, 1500ms);
  change_settings(HostId{1}, 1200ms);
  world().crash(HostId{6});
  world().run_for(5s);
  EXPECT_EQ(failures(), 6U) << "known to all six others, whichever version they are";
  expect_nothing_refused();
}

TEST_P(Upgrade, MayBeTakenBack) {
  make_old();
  for (std::uint32_t i = 0; i < 5; ++i) upgrade(HostId{i});
  set_text(HostId{4}, std::string(2000, 'z'));

  for (const std::uint32_t i : {0U, 1U, 2U}) replace(HostId{i}, version_before);
  change_settings(HostId{0}, 1700ms);
  EXPECT_EQ(text_of(HostId{4}, HostId{3}), std::string(2000, 'z'));
  for (const std::uint32_t i : {0U, 1U, 2U}) upgrade(HostId{i});

  EXPECT_EQ(text_of(HostId{4}, HostId{1}), std::string(2000, 'z'));
  EXPECT_EQ(failures(), 0U);
  expect_nothing_refused();
}

INSTANTIATE_TEST_SUITE_P(Seeds, Upgrade, testing::ValuesIn(seeds(6)), seed_name);

}  // namespace
}  // namespace rollcall::sim
