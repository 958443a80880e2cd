// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <fstream>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/read.hpp>
#include <gmock/gmock.h>

#include "base/prng.hpp"
#include "daemon/sealed_machines.hpp"
#include "protocol/wire/datagram.hpp"

/// Clusters whose members seal what they say to each other.
namespace rollcall::test {
namespace {

namespace asio = boost::asio;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

class SealedTest : public SealedMachinesTest {
 protected:
  static std::uint64_t foreign_datagrams(const AgentProcess& agent) {
    return agent.get("/v1/status").value("datagrams_foreign", std::uint64_t{0});
  }
};

TEST_F(SealedTest, MembersFindAgreeFailAndComeBack) {
  const Agents machines = prepare_machines(3, {"--key-file", new_key_file()});
  for (AgentProcess* machine : machines) machine->start();
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  EXPECT_EQ(machines[0]->get("/v1/status")["security"]["sealed"], true);
  EXPECT_TRUE(is_done(join(*machines[1], "db", "a")));

  machines[2]->kill();
  EXPECT_TRUE(await_all_list({machines[0], machines[1]}, host_name(3), "failed"));
  machines[2]->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);

  machines[0]->kill();
  replace_disk(*machines[0]);
  machines[0]->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  EXPECT_EQ(ids(group(*machines[0], "db", "linearizable")), std::vector<std::string>{"a"});
}

class DeafMemberSoloTest : public SealedTest {
 protected:
  Agents start_machines(const std::string& agreement) {
    Agents machines = prepare_machines(3, {"--allow-faults", "--probe-interval", "120ms",
                                           "--probe-timeout", "100ms", "--agreement", agreement});
    for (AgentProcess* machine : machines) machine->start();
    return machines;
  }
  /// It steps aside when it hears again, if it has lost 14 samples by then. With these probes it
  /// takes a sample a second, however much it doubts its own health.
  static void deafen(const AgentProcess& deaf, const AgentProcess& judge) {
    const std::string faults =
        R"({"faults":[{"peer":"*","direction":"in","cut":true,"for":"25s"}]})";
    const auto set = deaf.request({.method = "POST", .target = "/v1/faults", .body = faults});
    ASSERT_TRUE(set && set->status == 200) << (set ? set->body : "no answer");
    // Its judges must hear it speak meanwhile. Its own pings come too rarely to count on.
    ASSERT_TRUE(eventually([&] {
      rollcall({"event", "deploy", "--http", deaf.http()});
      return judge.state_of(deaf.name()) == "failed";
    }));
  }
  static void restart(AgentProcess& machine) {
    machine.signal(SIGTERM);
    EXPECT_EQ(machine.wait(), 0);
    machine.start();
  }
};

TEST_F(DeafMemberSoloTest, StandsAsideAndComesBackAlthoughAnotherHasRestarted) {
  const Agents machines = start_machines("off");
  ASSERT_TRUE(await_all_see_all(machines));
  const AgentProcess& deaf = *machines[0];
  ASSERT_NO_FATAL_FAILURE(deafen(deaf, *machines[1]));
  ASSERT_TRUE(deaf.await([&] { return deaf.phase() == "aside"; })) << deaf.log();

  restart(*machines[2]);

  EXPECT_TRUE(await_all_see_all(machines));
}

TEST_F(DeafMemberSoloTest, VotesAgainAlthoughAnotherHasRestarted) {
  const Agents machines = start_machines("on");
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  const AgentProcess& deaf = *machines[0];
  ASSERT_NO_FATAL_FAILURE(deafen(deaf, *machines[1]));
  ASSERT_TRUE(deaf.await([&] { return deaf.phase() == "aside"; })) << deaf.log();

  restart(*machines[2]);

  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
}

TEST_F(SealedTest, WhoLacksTheKeyIsToldSoAndStaysOut) {
  use_no_key();
  AgentProcess& sealed =
      start({.name = "sealed", .flags = {"--key-file", new_key_file("cluster.key")}});
  AgentProcess& open = start({.name = "open"});
  ASSERT_TRUE(eventually([&] { return sealed.phase() == "joined" && open.phase() == "joined"; }));

  AgentProcess& without = start({.name = "without", .join = {sealed.bind()}});
  AgentProcess& other = start({.name = "other",
                               .join = {sealed.bind()},
                               .flags = {"--key-file", new_key_file("other.key")}});
  AgentProcess& alone = start(
      {.name = "alone", .join = {open.bind()}, .flags = {"--key-file", new_key_file("third.key")}});

  EXPECT_TRUE(
      eventually([&] { return without.log().contains("give this member the cluster's key"); }));
  for (AgentProcess* one : {&other, &alone}) {
    EXPECT_TRUE(eventually([&] {
      return one->log().contains("does not answer with this cluster's key: it has another key");
    })) << one->log();
  }
  for (AgentProcess* one : {&sealed, &open}) EXPECT_EQ(one->get("/v1/members")["count"], 1);
}

TEST_F(SealedTest, AFloodOfForeignDatagramsChangesNothing) {
  use_ipv4();
  const Agents agents = start_cluster(2, with_patient_probes());
  asio::io_context io;
  asio::ip::udp::socket socket(io, asio::ip::udp::v4());
  const asio::ip::udp::endpoint to(asio::ip::address_v4::loopback(), agents[0]->port());
  wire::DatagramWriter writer({.cluster = wire::cluster_hash("default"), .sender = {1, 2}});
  ASSERT_TRUE(writer.add(wire::Ping{.sequence = 1, .target = {3, 4}, .digest = 5}));
  std::vector<std::byte> datagram(writer.bytes().begin(), writer.bytes().end());
  Prng prng(7);

  for (int i = 0; i < 50'000; ++i) {
    // In the open, and sealed with a key that nobody has.
    datagram[3] = std::byte{static_cast<unsigned char>(i % 2)};
    datagram.resize(60 + prng.below(1300), std::byte{0x5A});
    socket.send_to(asio::buffer(datagram), to);
  }

  EXPECT_TRUE(eventually([&] { return foreign_datagrams(*agents[0]) > 1'000; }));
  EXPECT_TRUE(all_see_all(agents));
  for (const AgentProcess* agent : agents) {
    for (const AgentProcess* other : agents)
      EXPECT_EQ(agent->count("member-suspect", other->name()), 0U);
  }
}

TEST_F(SealedTest, NothingIsReadableOnTheWayAndTheKeyIsNowhere) {
  use_ipv4();
  asio::io_context io;
  asio::ip::tcp::acceptor listener(io, {asio::ip::address_v4::loopback(), 0});
  const std::string seed = "127.0.0.1:" + std::to_string(listener.local_endpoint().port());
  std::string key = rollcall({"keygen"}).out;
  key.pop_back();

  AgentProcess& agent = start({.name = "secretive",
                               .join = {seed},
                               .flags = {"--log-level", "debug"},
                               .environment = {"ROLLCALL_KEY=" + key}});
  asio::ip::tcp::socket peer = listener.accept();
  std::string greeting(56, ' ');
  asio::read(peer, asio::buffer(greeting));

  EXPECT_THAT(greeting, StartsWith("RS"));
  EXPECT_THAT(greeting, Not(HasSubstr("secretive")));
  ASSERT_TRUE(eventually([&] { return agent.get("/v1/status").contains("security"); }));
  EXPECT_EQ(agent.get("/v1/status")["security"]["sealed"], true);
  const std::string part = key.substr(0, 8);
  for (const char* target : {"/v1/config", "/v1/config?details=true", "/v1/status", "/v1/events"}) {
    EXPECT_THAT(agent.get(target).dump(), Not(HasSubstr(part))) << target;
  }
  EXPECT_THAT(agent.log(), Not(HasSubstr(part)));
  EXPECT_FALSE(agent.has_kept(part));
  EXPECT_THAT(read_file("/proc/" + std::to_string(agent.pid()) + "/cmdline"), Not(HasSubstr(part)));
}

TEST_F(SealedTest, AKeyFileThatOthersMayReadOrThatHasNoKeyIsRefused) {
  const std::string file = new_key_file();
  std::filesystem::permissions(file, std::filesystem::perms(0644));
  const std::vector<std::string> agent = {"agent", "--key-file", file, "--http", "off"};

  const RunResult readable = rollcall(agent);
  EXPECT_EQ(readable.status, 2);
  EXPECT_THAT(readable.err, HasSubstr("can be read by every user of this host; run chmod 600"));

  std::filesystem::permissions(file, std::filesystem::perms(0600));
  std::ofstream(file) << "c2hvcnQ=\n";
  const RunResult wrong = rollcall(agent);
  EXPECT_EQ(wrong.status, 2);
  EXPECT_THAT(wrong.err, HasSubstr("line 1: this is not a key (8 characters)"));
  EXPECT_THAT(wrong.err, Not(HasSubstr("c2hv")));

  std::ofstream(file) << std::string("o\0p\0e\0n\0", 8);
  const RunResult unmarked = rollcall(agent);
  EXPECT_EQ(unmarked.status, 2);
  EXPECT_THAT(unmarked.err, HasSubstr("like UTF-16 without a byte-order mark; save it as UTF-8"));
}

/// As people do who do not read how: each machine is shut out until the next has the new key, too.
TEST_F(SealedTest, AKeyThatIsSimplyReplacedEverywhereWorksOnceAllHaveIt) {
  const Agents machines = start_machines(3, rollcall({"keygen"}).out);
  const std::string next = rollcall({"keygen"}).out;
  for (AgentProcess* machine : machines) {
    machine->signal(SIGTERM);
    EXPECT_EQ(machine->wait(), 0);
    write_key_file(machine->name() + ".key", next);
    machine->start();
    ASSERT_TRUE(
        eventually([&] { return machine->phase() == "alone" || machine->phase() == "joined"; }));
  }
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
}

TEST_F(SealedTest, TheKeyIsChangedWhileTheClusterRuns) {
  const std::string before = rollcall({"keygen"}).out;
  const std::string after = rollcall({"keygen"}).out;
  const Agents machines = start_machines(3, before);

  for (const std::string& keys : {before + after, after + before, after}) {
    restart_one_by_one(machines, keys);
  }
  EXPECT_EQ(failures(machines), 0U);
}

/// Asked in the open, a sealed voter would pass for lost, and its log be given up.
TEST_F(SealedTest, RecoverAsksTheOthersWithTheKey) {
  const std::string key = new_key_file();
  const Agents machines = prepare_machines(3, {"--key-file", key});
  for (AgentProcess* machine : machines) machine->start();
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  machines[1]->signal(SIGTERM);
  machines[1]->wait();
  const std::vector<std::string> recover = {"recover", "--data-dir",
                                            machines[1]->data_directory().string(), "--yes"};

  const RunResult blind = rollcall(recover);
  EXPECT_EQ(blind.status, 1) << blind.out;
  EXPECT_THAT(blind.err, HasSubstr("does not answer without the cluster's key"));
  std::vector<std::string> with_key = recover;
  with_key.insert(with_key.end(), {"--key-file", key});
  const RunResult needless = rollcall(with_key);
  EXPECT_EQ(needless.status, 1) << needless.out;
  EXPECT_THAT(needless.err, HasSubstr(host_name(1) + " and " + host_name(3) +
                                      " answer, and can form a majority with " + host_name(2)));
}

}  // namespace
}  // namespace rollcall::test
