// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// Names of services and members, asked for with the programs that others ask with.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class DnsTest : public ProcessTest {
 protected:
  DnsTest() { use_ipv4(); }

  AgentProcess& start_offering(const std::string& name, const std::vector<std::string>& services) {
    std::vector<std::string> flags = {"--dns", dns_.address()};
    for (const std::string& service : services) flags.insert(flags.end(), {"--service", service});
    AgentProcess& agent = start({.name = name, .flags = flags});
    EXPECT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
    return agent;
  }
  /// What `dig` prints of the answers, in order.
  static std::string dig(std::uint16_t port, std::vector<std::string> words) {
    words.insert(words.begin(), {"dig", "@127.0.0.1", "-p", std::to_string(port), "+short",
                                 "+tries=1", "+time=20"});
    return run(words).out;
  }
  [[nodiscard]] std::string dig(std::vector<std::string> words) const {
    return dig(dns_.number(), std::move(words));
  }
  /// A server in front of the agent, as its users have one.
  std::unique_ptr<Child> start_server(const std::vector<std::string>& command) {
    const auto log = directory() / "server.log";
    return std::make_unique<Child>(ChildPlan{.command = command, .out = log, .err = log});
  }

  /// Runs a script of this folder in a network, with processes and mounts, of its own.
  [[nodiscard]] RunResult run_apart(const std::string& script) const {
    std::vector<std::string> command = apart_;
    command.insert(command.end(), {"bash", ROLLCALL_SOURCE_DIR "/tests/daemon/" + script,
                                   program_under_test(), directory()});
    return run(command);
  }
  [[nodiscard]] bool can_be_apart() const {
    std::vector<std::string> command = apart_;
    command.emplace_back("true");
    return run(command).status == 0;
  }

  std::vector<std::string> apart_ = {"unshare", "--net",        "--mount",     "--pid",
                                     "--fork",  "--kill-child", "--mount-proc"};
  FreePort dns_;
};

TEST_F(DnsTest, AnswersWithTheIpv6AddressOfAnotherMember) {
  const AgentProcess& first =
      start({.name = host_name(1), .flags = {"--dns", dns_.address()}, .bind_ip = "[::1]"});
  start({.name = host_name(2),
         .join = {first.bind()},
         .flags = {"--service", "web:80"},
         .bind_ip = "[::1]"});

  EXPECT_TRUE(eventually([&] { return dig({"web.service.rollcall", "AAAA"}) == "::1\n"; }));
  EXPECT_EQ(dig({"web.service.rollcall", "A"}), "");
}

TEST_F(DnsTest, AnswersDigByUdpAndTcp) {
  AgentProcess& agent = start_offering("ip-172-31-20-101", {"web:80", "web2:81"});
  ASSERT_TRUE(eventually([&] { return dig({"web.service.rollcall"}) == "127.0.0.1\n"; }));
  EXPECT_EQ(dig({"_web._tcp.service.rollcall", "SRV"}), "1 1 80 ip-172-31-20-101.node.rollcall.\n");
  EXPECT_EQ(dig({"+tcp", "web2.service.rollcall", "SRV"}),
            "1 1 81 ip-172-31-20-101.node.rollcall.\n");
  EXPECT_EQ(dig({"ip-172-31-20-101.node.rollcall"}), "127.0.0.1\n");
  EXPECT_EQ(dig({"-x", "127.0.0.1"}), "ip-172-31-20-101.node.rollcall.\n");

  // Who leads a group of programs is found without any of rollcall's own words.
  const RunResult joined = rollcall(
      {"group", "join", "workers", "w1", "--address", "127.0.0.9:99", "--http", agent.http()});
  ASSERT_EQ(joined.status, 0) << joined.err;
  EXPECT_TRUE(eventually([&] { return dig({"leader.workers.group.rollcall"}) == "127.0.0.9\n"; }));
  EXPECT_EQ(dig({"Leader.WORKERS.group.rollcall"}), "127.0.0.9\n") << "names have no case in DNS";
  EXPECT_EQ(dig({"leader.Others.group.rollcall"}), "");
}

/// A client takes an answer only from the address that it asked.
TEST_F(DnsTest, AnswersFromTheAddressThatWasAsked) {
  AgentProcess& agent =
      start({.name = "ip-172-31-20-101",
             .flags = {"--service", "web:80", "--dns", "[::]:" + std::to_string(dns_.number())}});
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  ASSERT_TRUE(eventually([&] { return dig({"web.service.rollcall"}) == "127.0.0.1\n"; }));
  for (const char* const server : {"@127.0.0.1", "@127.0.0.9", "@::1"}) {
    EXPECT_EQ(run({"dig", server, "-p", std::to_string(dns_.number()), "+short", "+tries=1",
                   "+time=20", "web.service.rollcall"})
                  .out,
              "127.0.0.1\n")
        << server;
  }
}

TEST_F(DnsTest, StandsBehindUnbound) {
  start_offering("ip-172-31-20-101", {"web:80"});
  const FreePort port;
  const auto file = directory() / "unbound.conf";
  std::ofstream(file) << "server:\n  interface: 127.0.0.1\n  port: " << port.number()
                      << "\n  do-not-query-localhost: no\n  do-daemonize: no\n  use-syslog: no\n"
                         "  chroot: \"\"\n  username: \"\"\n  pidfile: \"\"\n  directory: \"/\"\n"
                         "  harden-below-nxdomain: yes\n  domain-insecure: \"rollcall\"\n"
                         // As on Debian: what the root does not know is refused.
                         "  trust-anchor: \". DS 20326 8 2 E06D44B80B8F1D39A95C0B0D7C65D08458E"
                         "880409BBC683457104237C7F8EC8D\"\n"
                         "  qname-minimisation: yes\nstub-zone:\n  name: rollcall\n  stub-addr: "
                         "127.0.0.1@"
                      << dns_.number() << "\n";
  const auto unbound = start_server({"unbound", "-d", "-c", file});
  EXPECT_TRUE(eventually([&] {
    return dig(port.number(), {"web.service.rollcall"}) == "127.0.0.1\n";
  })) << read_file(directory() / "server.log");
  EXPECT_EQ(dig(port.number(), {"web.service.rollcall", "SRV"}),
            "1 1 80 ip-172-31-20-101.node.rollcall.\n");
}

/// As every program asks: by the C library, which asks dnsmasq, which asks the agent.
TEST_F(DnsTest, IsWhatEveryProgramAsksBehindDnsmasq) {
  if (!can_be_apart()) GTEST_SKIP() << "only root can make a network of its own";
  const RunResult result = run_apart("getent.sh");
  EXPECT_EQ(result.status, 0) << result.err;
  EXPECT_THAT(result.out, HasSubstr("web.service.rollcall"));
  EXPECT_THAT(result.out, HasSubstr("127.0.0.1"));
}

TEST_F(DnsTest, AnswersByAnotherWayThanTheQueryCame) {
  if (!can_be_apart()) GTEST_SKIP() << "only root can make a network of its own";
  const RunResult result = run_apart("two_ways.sh");
  EXPECT_EQ(result.status, 0) << result.err;
}

TEST_F(DnsTest, TellsHaproxyWhereItsServersAre) {
  AgentProcess& agent = start_offering("ip-172-31-20-101", {"web:80"});
  const std::string place = directory().string();
  std::ofstream(place + "/haproxy.cfg")
      << "global\n  stats socket " << place << "/haproxy.sock\ndefaults\n  mode http\n"
      << "  timeout connect 1s\n  timeout client 1s\n  timeout server 1s\nresolvers rollcall\n"
      << "  nameserver agent " << dns_.address()
      << "\n  accepted_payload_size 8192\n  hold obsolete 1s\n  timeout resolve 1s\n"
      << "backend web\n  server-template web 3 _web._tcp.service.rollcall resolvers rollcall "
         "init-addr none\n";
  const auto haproxy = start_server({"haproxy", "-db", "-f", place + "/haproxy.cfg"});
  const std::string script = "import socket; s = socket.socket(socket.AF_UNIX); s.connect('" +
                             place +
                             "/haproxy.sock'); s.send(b'show servers state\\n'); "
                             "print(s.makefile().read())";
  const auto state = [&] { return run({"/usr/bin/python3", "-c", script}).out; };
  EXPECT_TRUE(eventually([&] { return state().contains(" 127.0.0.1 "); }))
      << state() << read_file(directory() / "server.log");
  EXPECT_THAT(state(), HasSubstr(" 80 "));
  ASSERT_EQ(
      rollcall({"service", "register", "web", "--id", "b", "--port", "81", "--http", agent.http()})
          .status,
      0);
  EXPECT_TRUE(eventually([&] { return state().contains(" 81 "); })) << state();
}

TEST_F(DnsTest, SaysWhyItCannotListen) {
  start_offering("ip-172-31-20-101", {});
  ASSERT_TRUE(eventually([&] { return dig({"ip-172-31-20-101.node.rollcall"}) == "127.0.0.1\n"; }));
  const RunResult second =
      rollcall({"agent", "--bind", "127.0.0.1:0", "--http", "off", "--dns", dns_.address()});
  EXPECT_EQ(second.status, 1);
  EXPECT_THAT(second.err, HasSubstr("another process is listening there; choose another --dns"));
}

}  // namespace
}  // namespace rollcall::test
