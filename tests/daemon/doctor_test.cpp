// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <fstream>
#include <string>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/netns_cluster.hpp"

/// `rollcall doctor` against agents that are well, and some that are not.
namespace rollcall::test {
namespace {

using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class DoctorTest : public ProcessTest {};

TEST_F(DoctorTest, FindsNothingWrongWithAClusterThatIsWell) {
  const auto cluster = start_cluster(3);
  RunResult told;
  const auto is_well = [&] {
    told = rollcall({"doctor", "--http", cluster[1]->http()});
    return told.status == 0;
  };
  EXPECT_TRUE(eventually(is_well)) << told.out << told.err;
  EXPECT_THAT(told.out,
              ContainsRegex("ok +reachability +3 members asked: each reaches the others"));
  EXPECT_THAT(told.out, ContainsRegex("ok +clock +agrees with 2 other members"));
  EXPECT_THAT(told.out, Not(HasSubstr("wrong")));

  const RunResult json = rollcall({"doctor", "--json", "--http", cluster[1]->http()});
  const Json report = Json::parse(json.out, nullptr, false);
  ASSERT_TRUE(report.is_object()) << json.out;
  EXPECT_EQ(report["checks"][0]["check"], "agent");
  EXPECT_EQ(report["checks"][0]["result"], "ok");
}

TEST_F(DoctorTest, SaysWhatToTypeWhereNoAgentRuns) {
  const FreePort nobody;
  const RunResult told = rollcall({"doctor", "--http", nobody.address()});
  EXPECT_EQ(told.status, 1);
  EXPECT_THAT(told.out, ContainsRegex("wrong +agent +no agent answers at " + nobody.address()));
  EXPECT_THAT(told.out, HasSubstr("start one with 'rollcall agent'"));
}

TEST_F(DoctorTest, TellsWhatAConfigurationWouldMeet) {
  use_ipv4();
  const AgentProcess& running = start({.name = host_name(1)});
  ASSERT_TRUE(eventually([&] { return running.status_of("/healthz") == 200; }));
  const FreePort free;
  const FreePort http;
  const FreePort nobody;
  const std::string file = (directory() / "rollcall.yaml").string();
  std::ofstream(file) << "name: " + host_name(2) + "\nhttp: " << http.address()
                      << "\njoin: " << running.bind() << "\ndata-dir: " << directory().string()
                      << "\n";

  const RunResult well = rollcall({"doctor", "--config", file, "--bind", free.address()});
  EXPECT_EQ(well.status, 0) << well.out << well.err;
  EXPECT_THAT(well.out, AllOf(ContainsRegex("ok +agent +no agent runs at " + http.address()),
                              ContainsRegex("ok +ports +free"),
                              ContainsRegex("ok +seeds +answers came from " + running.bind())));

  const RunResult taken =
      rollcall({"doctor", "--config", file, "--bind", running.bind(), "--join", nobody.address()});
  EXPECT_EQ(taken.status, 1) << taken.out;
  EXPECT_THAT(taken.out,
              AllOf(ContainsRegex("wrong +ports +bind: .*" + running.bind()),
                    ContainsRegex("wrong +seeds +" + nobody.address()), HasSubstr("ss -lntup")));

  const RunResult mistyped = rollcall({"doctor", "--confg", file});
  EXPECT_EQ(mistyped.status, 2) << mistyped.out;
}

class NetnsDoctorTest : public NetnsTest {};

/// Indirect probes keep such members alive, so nothing else shows it.
TEST_F(NetnsDoctorTest, FindsAFirewallBetweenTwoOtherMembers) {
  const NetnsCluster cluster(place());
  std::vector<std::string> unencrypted = NetnsCluster::up_words(4);
  std::erase(unencrypted, "--encrypt");
  ASSERT_EQ(cluster.run(unencrypted).status, 0);
  RunResult told;
  const auto tells = [&](int status, const std::string& pattern) {
    return eventually([&] {
      told = cluster.run({"exec", node1}, {"rollcall", "doctor"});
      return told.status == status && testing::Value(told.out, ContainsRegex(pattern));
    });
  };
  EXPECT_TRUE(tells(0, "ok +reachability +4 members asked")) << told.out << told.err;
  EXPECT_THAT(told.out,
              ContainsRegex("warning +encryption +none: anyone who can reach 10.77.0.1:7420"));

  ASSERT_EQ(cluster.run({"cut", node2, node3, "--both-ways"}).status, 0);
  EXPECT_TRUE(tells(1, node2 + " does not reach " + node3 + " over UDP and TCP, " + node3 +
                           " does not reach " + node2 + " over UDP and TCP"))
      << told.out << told.err;
  EXPECT_THAT(told.out, HasSubstr("ufw allow from 10.77.0.2 to any port 7420"));
  EXPECT_THAT(told.out, Not(ContainsRegex(node_prefix + "[14] does not reach")));

  ASSERT_EQ(cluster.run({"heal"}).status, 0);
  EXPECT_TRUE(tells(0, "ok +reachability")) << told.out << told.err;
}

}  // namespace
}  // namespace rollcall::test
