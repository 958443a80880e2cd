// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// What members say of themselves beyond their records.
#include <algorithm>
#include <memory>
#include <string>

#include "base/samples.hpp"
#include "protocol/gossip/facts/tags.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

class Facts : public SimulationTest {
 protected:
  /// Longer than a record has room for, so that it goes as a fact.
  static std::string text(std::size_t bytes, std::size_t number) {
    std::string text = std::to_string(number);
    text.resize(bytes, 'x');
    return text;
  }
  void say(HostId host, const std::string& text) {
    world().command(host,
                    gossip::SetTagsCommand{{{"base", std::string(950, 'b')}, {"text", text}}});
  }
  /// How many know it.
  [[nodiscard]] std::size_t count(HostId host, const std::string& text) {
    return static_cast<std::size_t>(std::ranges::count_if(world().hosts(), [&](HostId observer) {
      const gossip::MemberTable& table = world().node(observer).members();
      const auto slot = table.find(world().name(host));
      return slot && gossip::tag_of(table, *slot, "text") == text;
    }));
  }
  [[nodiscard]] bool all_know(HostId host, const std::string& text) {
    return count(host, text) == world().host_count();
  }
};

TEST_P(Facts, ReachEverybodyInMillisecondsShortOrLong) {
  make_joined(30);
  world().run_for(5s);
  for (std::size_t round = 1; round <= 20; ++round) {
    const HostId host = draw_host();
    const std::string said = text(round % 2 == 0 ? 120 : 3000, round);
    const Instant begin = world().now();
    say(host, said);
    ASSERT_TRUE(world().run_until([&] { return all_know(host, said); }, 5s, 1ms));
    EXPECT_LE(world().now() - begin, 100ms);
    world().run_for(std::chrono::milliseconds(draw(1000)));
  }
}

TEST_P(Facts, SurviveLossAndOneMemberThatTalksAllTheTime) {
  make_joined({.size = 10, .world = {.link = {.loss = 0.2}}});
  for (std::size_t i = 0; i < 200; ++i) {
    say(HostId{1}, text(200 + 10 * i, i));
    if (i == 100) say(HostId{2}, text(100, 7));
    world().run_for(20ms);
  }

  // Long ones go by streams, which such a loss makes slow.
  EXPECT_TRUE(world().run_until([&] { return all_know(HostId{1}, text(2190, 199)); }, 15s));
  EXPECT_TRUE(all_know(HostId{2}, text(100, 7)));
  EXPECT_EQ(failures(), 0U);
}

TEST_P(Facts, AreThereForNewcomersAndAfterAPartition) {
  make_joined(10);
  for (std::uint32_t i = 0; i < 10; ++i) say(HostId{i}, text(4000, i));
  world().run_for(2s);
  world().partition({range(0, 5), range(5, 10)});
  world().run_for(20s);
  say(HostId{1}, text(4000, 91));
  say(HostId{8}, text(4000, 98));
  world().run_for(1s);
  world().heal();
  ASSERT_EQ(cluster_->converge(20s), "");
  const HostId late = cluster_->add();
  world().start(late, {cluster_->seed()});

  ASSERT_EQ(cluster_->converge(2s), "");
  EXPECT_EQ(count(HostId{1}, text(4000, 91)), 11U);
  EXPECT_EQ(count(HostId{8}, text(4000, 98)), 11U);
}

/// A thousand members with 4 KiB of tags each, on links of 0.25 ms.
class ManyFacts : public testing::Test {
 protected:
  static constexpr std::size_t members = 1000;
  static constexpr std::size_t bytes_each = 4096;

  static gossip::Config config(std::size_t number, std::size_t bytes) {
    gossip::Config config;
    config.name = sample::host_name(number);
    if (bytes > 0) config.tags = {{"text", std::string(bytes, 'x')}};
    return config;
  }
  static std::unique_ptr<World> formed(std::size_t bytes) {
    auto world = std::make_unique<World>(
        WorldOptions{.seed = 1, .link = {.delay_min = 250us, .delay_max = 250us}});
    for (std::size_t i = 0; i < members; ++i) world->add_host(config(i, bytes));
    world->start_formed();
    world->run_for(10s);
    return world;
  }
  static std::uint64_t bytes_sent(const World& world) {
    std::uint64_t bytes = world.stream_bytes();
    for (const HostId host : world.hosts()) bytes += world.node(host).counters().bytes_sent;
    return bytes;
  }
  static std::uint64_t bytes_at_rest(World& world) {
    const std::uint64_t before = bytes_sent(world);
    world.run_for(20s);
    return (bytes_sent(world) - before) / members / 20;
  }
};

TEST_F(ManyFacts, CostNothingAtRestAndAreWithANewcomerInTwoSeconds) {
  const auto bare = formed(0);
  const auto world = formed(bytes_each);
  const std::uint64_t at_rest = bytes_at_rest(*world);
  RecordProperty("bytes_a_second_and_member", std::to_string(at_rest));
  EXPECT_LE(at_rest, bytes_at_rest(*bare) + 1);

  const HostId late = world->add_host(config(members, 0));
  const Instant begin = world->now();
  world->start(late, {world->seed_of(HostId{0})});
  const std::uint64_t all = world->node(HostId{0}).members().facts().digest();
  ASSERT_TRUE(world->run_until([&] { return world->node(late).members().facts().digest() == all; },
                               10s, 1ms));

  RecordProperty("newcomer_ms", std::to_string((world->now() - begin) / 1ms));
  EXPECT_LE(world->now() - begin, 2s);
}

TEST_F(ManyFacts, AChangeReachesTheLastInTwentyMilliseconds) {
  const auto world = formed(bytes_each);
  wire::Tags tags = world->config(HostId{7}).tags;
  Duration slowest{};
  for (std::size_t round = 0; round < 10; ++round) {
    tags["more"] = std::string(100, static_cast<char>('a' + round));
    tags["base"] = std::string(900, 'b');  // leaves no room in the record
    const Instant begin = world->now();
    world->command(HostId{7}, gossip::SetTagsCommand{tags});
    const auto knows = [&](HostId host) {
      const gossip::MemberTable& table = world->node(host).members();
      return gossip::tag_of(table, *table.find(sample::host_name(7)), "more") == tags["more"];
    };
    ASSERT_TRUE(
        world->run_until([&] { return std::ranges::all_of(world->hosts(), knows); }, 5s, 1ms));
    slowest = std::max(slowest, world->now() - begin);
    world->run_for(1s);
  }
  RecordProperty("slowest_ms", std::to_string(slowest / 1ms));
  EXPECT_LE(slowest, 20ms);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Facts, testing::ValuesIn(seeds(6)), seed_name);

}  // namespace
}  // namespace rollcall::sim
