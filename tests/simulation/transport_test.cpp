// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "protocol/gossip/transport/links.hpp"
#include "simulation_test.hpp"

namespace rollcall::sim {
namespace {

class Transports : public SimulationTest {
 protected:
  static constexpr HostLoss no_udp{.in = 1, .out = 1, .scope = LossScope::datagrams};

  /// Every third seed has the other detector.
  [[nodiscard]] static ClusterOptions with(Transport transport, std::size_t size = 30) {
    ClusterOptions options{.size = size};
    options.config.transport = transport;
    if (GetParam() % 3 == 0) options.config.detector = Detector::gossip;
    return options;
  }
  void begin(Transport transport, std::size_t size = 30) {
    make_joined(with(transport, size));
    world().run_for(15s);
  }
  /// Not by World::set_loss(), after which the checkers would excuse a false failure.
  void set_udp(const std::vector<HostId>& hosts, const HostLoss& loss) {
    for (const HostId host : hosts) world().fabric().network().set_loss(host, loss);
  }
  [[nodiscard]] std::size_t most_links() {
    std::size_t most = 0;
    for (const HostId host : world().running_hosts()) {
      most = std::max(most, world().node(host).queue_sizes().links);
    }
    return most;
  }
  [[nodiscard]] std::size_t suspicions() const {
    return verdicts().count(EventType::member_suspect);
  }
  void expect_crash_is_known(HostId host) {
    const LifeId life = cluster_->life(host).id;
    world().crash(host);
    EXPECT_TRUE(cluster_->until_all_know(life, world().now(), 50ms));
  }
  void expect_silence_is_known(HostId host) {
    const LifeId life = cluster_->life(host).id;
    const bool is_gossip = world().config(host).detector == Detector::gossip;
    world().power_off(host);
    EXPECT_TRUE(cluster_->until_all_know(life, world().now(),
                                         is_gossip || world().host_count() < 4 ? 10s : 4s));
  }
};

TEST_P(Transports, TcpNeedsNoUdp) {
  make(with(Transport::tcp));
  set_udp(world().hosts(), no_udp);
  ASSERT_EQ(cluster_->form(), "");
  world().run_for(90s);

  EXPECT_EQ(suspicions(), 0U);
  EXPECT_LE(most_links(), 29U);
  expect_crash_is_known(HostId{3});
  expect_silence_is_known(HostId{4});
}

TEST_P(Transports, TcpFailsNobodyWithLossOrShortOutages) {
  begin(Transport::tcp);
  for (int outage = 0; outage < 5; ++outage) {
    world().partition({{draw_host()}});
    world().run_for(1200ms);
    world().heal();
    world().run_for(3s);
  }
  world().set_link({.loss = 0.05});
  world().run_for(1min);

  EXPECT_EQ(failures(), 0U);
}

TEST_P(Transports, TcpHealsAPartitionOfMoreMembersThanThereAreLinks) {
  begin(Transport::tcp, 80);
  world().partition({range(0, 40)});
  world().run_for(30s);
  EXPECT_EQ(failures(), 80U * 40);

  world().heal();
  EXPECT_EQ(cluster_->converge(20s), "");
}

TEST_P(Transports, AutoOpensNoLinkWhileUdpWorks) {
  begin(Transport::automatic);
  expect_silence_is_known(draw_host());

  for (const HostId host : world().running_hosts()) {
    EXPECT_EQ(world().node(host).counters().links_opened, 0U);
  }
}

TEST_P(Transports, AutoDetectsFailuresWithoutUdp) {
  begin(Transport::automatic, GetParam() % 4 == 0 ? 2 : 30);
  set_udp(world().hosts(), no_udp);
  world().run_for(3min);

  EXPECT_EQ(suspicions(), 0U);
  EXPECT_EQ(verdicts().count(EventType::protocol_warning), world().host_count());
  expect_silence_is_known(draw_host());
}

TEST_P(Transports, UdpOnlyWarnsThatItIsBlocked) {
  begin(Transport::udp, 5);
  set_udp(world().hosts(), no_udp);
  world().run_for(30s);

  EXPECT_EQ(verdicts().count(EventType::protocol_warning), 5U);
  EXPECT_EQ(most_links(), 0U);
}

TEST_P(Transports, AutoTakesOneMemberRoundItsFirewallAndBack) {
  begin(Transport::automatic);
  const HostId blocked = draw_host();
  draw(2) == 0 ? set_udp({blocked}, no_udp) : world().set_firewall(blocked, Rejects::datagrams);
  world().run_for(1min);
  world().command(blocked,
                  gossip::SetTagsCommand{{{"topology.kubernetes.io/zone", "europe-west3-b"}}});
  EXPECT_EQ(cluster_->converge(1s), "");
  EXPECT_EQ(world().node(blocked).queue_sizes().detours, 29U);

  set_udp({blocked}, {});
  world().set_firewall(blocked, Rejects::nothing);
  world().run_for(12s);
  EXPECT_EQ(most_links(), 0U);
  EXPECT_EQ(suspicions() + failures(), 0U);
}

TEST_P(Transports, ABlockedMemberWarnsEvenIfTheOthersNoticeFirst) {
  begin(Transport::automatic, 2 + draw(2));
  for (const HostId blocked : world().hosts()) {
    const std::size_t warnings = verdicts().count(EventType::protocol_warning);
    world().set_firewall(blocked, Rejects::datagrams);
    world().run_for(30s);
    EXPECT_EQ(world().node(blocked).queue_sizes().detours, world().host_count() - 1);
    EXPECT_GT(verdicts().count(EventType::protocol_warning), warnings);

    world().set_firewall(blocked, Rejects::nothing);
    world().run_for(15s + draw(1000) * 1ms);
    EXPECT_EQ(most_links(), 0U);
  }
  EXPECT_EQ(failures(), 0U);
}

TEST_P(Transports, ChangeInARollingRestart) {
  make(with(Transport::udp, 8));
  ASSERT_EQ(cluster_->form(), "");

  for (const Transport next : {Transport::tcp, Transport::quic, Transport::automatic}) {
    for (const HostId host : range(1, 8)) {
      gossip::Config config = world().config(host);
      config.transport = next;
      world().crash(host);
      world().set_config(host, config);
      world().restart(host, Disk::kept, {cluster_->seed()});
      world().run_for(5s);
      ASSERT_EQ(cluster_->converge(1s), "");
    }
    EXPECT_EQ(most_links() > 0, next != Transport::automatic);
  }
  EXPECT_EQ(suspicions(), 0U);
}

TEST_P(Transports, AFloodOfIdleLinksDisplacesOnlyItself) {
  begin(Transport::tcp, 5);
  const HostId flooded = draw_host();
  const std::size_t standing = world().node(flooded).queue_sizes().links;
  const std::uint64_t opened = world().node(flooded).counters().links_opened;
  for (std::uint16_t i = 1; i <= 1000; ++i) {
    const gossip::LinkNews news{gossip::LinkId{UINT64_MAX - i}, gossip::LinkNews::What::accepted,
                                world().address(draw_host())};
    world().give(flooded,
                 [news](const Turn& turn) { turn.light->on_link(news, turn.now, turn.effects); });
  }
  EXPECT_LE(most_links(), gossip::Links::accepted_max + standing);
  EXPECT_GE(world().node(flooded).counters().links_refused, 900U);

  world().run_for(7s);
  EXPECT_LE(world().node(flooded).queue_sizes().links, standing);
  EXPECT_EQ(world().node(flooded).counters().links_opened, opened);
  EXPECT_EQ(suspicions(), 0U);
}

TEST_P(Transports, AHundredFirewallReloadsFailNobody) {
  begin(draw(2) == 0 ? Transport::tcp : Transport::automatic, GetParam() % 4 == 0 ? 3 : 20);
  for (int reload = 0; reload < 100; ++reload) {
    const std::vector<HostId> hosts = reload % 10 == 0 ? world().hosts() : std::vector{draw_host()};
    for (const HostId host : hosts) world().set_firewall(host, Rejects::all);
    world().run_for(200ms);
    for (const HostId host : hosts) world().set_firewall(host, Rejects::nothing);
    world().run_for(1370ms);
  }

  EXPECT_EQ(failures(), 0U);
  expect_crash_is_known(draw_host());
}

TEST_P(Transports, AFirewallThatResetsConnectionsIsBelievedOnlyOnce) {
  Cluster cluster({.size = 20, .world = {.seed = GetParam()}});
  ASSERT_EQ(cluster.form(), "");
  const HostId victim{7};
  const auto survives_a_reload = [&] {
    cluster.world().run_for(10s);
    const Life before = cluster.life(victim);
    cluster.world().set_firewall(victim, Rejects::all);
    cluster.world().reset_streams(victim);
    cluster.world().run_for(500ms);
    cluster.world().set_firewall(victim, Rejects::nothing);
    cluster.world().run_for(5s);
    return cluster.life(victim) == before;
  };

  EXPECT_FALSE(survives_a_reload());
  EXPECT_TRUE(survives_a_reload());
  const LifeId life = cluster.life(victim).id;
  cluster.world().crash(victim);
  EXPECT_GE(cluster.until_all_know(life, cluster.world().now(), 8s), 2s);
}

INSTANTIATE_TEST_SUITE_P(Seeds, Transports, testing::ValuesIn(seeds(12)), seed_name);

TEST(ManyLinks, TenThousandMembersHaveAtMostFortyEach) {
  World world({});
  for (int i = 0; i < 10'000; ++i) {
    gossip::Config config;
    config.name = "gke-prod-pool-" + std::to_string(i);
    config.transport = Transport::tcp;
    world.add_host(config);
  }
  world.start_formed();
  world.run_for(1500ms);

  for (const HostId host : world.hosts()) {
    ASSERT_GE(world.node(host).queue_sizes().links, 11U);
    ASSERT_LE(world.node(host).queue_sizes().links, 40U);
  }
}

}  // namespace
}  // namespace rollcall::sim
