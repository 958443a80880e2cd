// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// Services that members offer to one another.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class ServicesTest : public ProcessTest {
 protected:
  ServicesTest() { use_ipv4(); }

  /// "NAME 127.0.0.1:80 passing" for each, as that agent knows them.
  static std::vector<std::string> found(const AgentProcess& agent, const std::string& query) {
    std::vector<std::string> list;
    const Json answer = agent.get("/v1/services/" + query);
    for (const Json& one : answer.value("instances", Json::array())) {
      list.push_back(one["member"].get<std::string>() + " " + one["address"].get<std::string>() +
                     ":" + one["port"].dump() + " " + one["health"].get<std::string>());
    }
    return list;
  }
  static std::string command(const AgentProcess& agent, std::vector<std::string> words) {
    words.insert(words.end(), {"--http", agent.http()});
    const RunResult result = rollcall(words);
    return result.out + result.err;
  }
  using List = std::vector<std::string>;
};

TEST_F(ServicesTest, AreFoundEverywhereAndGoneWithTheirOwner) {
  AgentProcess& first = start({.name = host_name(1), .flags = {"--service", "web:80,cache"}});
  AgentProcess& second = start({.name = host_name(2),
                                .join = {first.bind()},
                                .flags = {"--service", "web:81"},
                                .environment = {"SERVICES=ignored"}});
  AgentProcess& third = start({.name = host_name(3), .join = {first.bind()}});
  const List both = {host_name(1) + " 127.0.0.1:80 passing",
                     host_name(2) + " 127.0.0.2:81 passing"};
  for (const AgentProcess* agent : {&first, &second, &third}) {
    EXPECT_TRUE(eventually([&] { return found(*agent, "web") == both; })) << agent->name();
  }
  EXPECT_THAT(command(third, {"services"}), HasSubstr("cache"));

  second.kill();
  EXPECT_TRUE(eventually([&] { return found(third, "web") == List{both.front()}; }));
  EXPECT_EQ(third.state_of(host_name(2)), "failed") << "in the same moment";
}

TEST_F(ServicesTest, ARegisteredOneIsChangedFoundByTagAndKeptOverARestart) {
  use_no_extras();
  AgentProcess& first = start({.name = host_name(1), .flags = {"--service", "web:80"}});
  AgentProcess& second = start({.name = host_name(2), .join = {first.bind()}});
  ASSERT_TRUE(second.await_state(host_name(1), "alive"));

  EXPECT_EQ(
      command(first, {"service", "register", "db", "--port", "5432", "--address", "10.0.0.9",
                      "--id", "db-1", "--tag", "eu", "--tag", "my rule=1", "--meta", "version=15"}),
      "registered db as 'db-1'\n");
  const List there = {host_name(1) + " 10.0.0.9:5432 passing"};
  EXPECT_TRUE(eventually([&] { return found(second, "db?tag=eu") == there; }));
  EXPECT_TRUE(second.await([&] { return second.count("member-update", host_name(1)) > 0; }));
  EXPECT_EQ(found(second, "db?tag=us"), List());
  EXPECT_THAT(command(second, {"service", "lookup", "db", "--tag", "my rule=1", "--tag", "eu"}),
              HasSubstr("10.0.0.9:5432"));
  const auto answer = second.request({.target = "/v1/services?format=prometheus"});
  ASSERT_TRUE(answer.has_value());
  const Json targets = Json::parse(answer->body);
  ASSERT_EQ(targets.size(), 2U);
  EXPECT_EQ(targets[0], Json::parse(R"({"targets": ["10.0.0.9:5432"], "labels": {
      "__meta_rollcall_service": "db", "__meta_rollcall_id": "db-1",
      "__meta_rollcall_member": ")" +
                                    first.name() + R"(",
      "__meta_rollcall_health": "passing",
      "__meta_rollcall_tags": ",eu,my rule=1,", "__meta_rollcall_meta_version": "15"}})"));

  first.signal(SIGTERM);
  EXPECT_EQ(first.wait(), 0);
  EXPECT_TRUE(eventually([&] { return found(second, "db").empty(); }));
  first.start();
  EXPECT_TRUE(eventually([&] { return found(second, "db") == there; }));
  EXPECT_EQ(found(second, "web"), List{host_name(1) + " 127.0.0.1:80 passing"});

  EXPECT_EQ(command(first, {"service", "deregister", "db-1"}), "deregistered 'db-1'\n");
  EXPECT_TRUE(eventually([&] { return found(second, "db").empty(); }));
  EXPECT_THAT(command(first, {"service", "deregister", "db-1"}), HasSubstr("allowed: web"));
}

TEST_F(ServicesTest, ItsMemberLooksWhetherItIsWell) {
  AgentProcess& agent = start({.name = host_name(1)});
  AgentProcess& other = start({.name = host_name(2), .join = {agent.bind()}});
  ASSERT_TRUE(other.await_state(host_name(1), "alive"));
  // An agent's own HTTP API is a service like any other.
  AgentProcess& checked = start({.name = host_name(3), .join = {agent.bind()}});
  ASSERT_TRUE(eventually([&] { return checked.status_of("/healthz") == 200; }));
  const std::string port = std::to_string(checked.http_port());
  EXPECT_THAT(command(agent, {"service", "register", "api", "--port", port, "--address",
                              "127.0.0.1", "--check", "http://" + checked.http() + "/healthz",
                              "--check-interval", "100ms", "--check-misses", "2"}),
              HasSubstr("registered api"));
  const List there = {host_name(1) + " 127.0.0.1:" + port + " passing"};
  EXPECT_TRUE(eventually([&] { return found(other, "api") == there; }));

  checked.kill();
  EXPECT_TRUE(eventually([&] { return found(other, "api").empty(); }));
  EXPECT_EQ(found(other, "api?critical=true"),
            List{host_name(1) + " 127.0.0.1:" + port + " critical"});
  // A check that the kill cut short says "Connection reset by peer" first.
  const std::string reason = "all instances of 'api' are critical: 127.0.0.1:" + port + " on " +
                             host_name(1) + " (Connection refused); repair them";
  const auto lookup = [&] { return command(other, {"service", "lookup", "api"}); };
  EXPECT_TRUE(eventually([&] { return lookup().contains(reason); })) << lookup();
  agent.kill();
  agent.start();
  checked.start();
  EXPECT_TRUE(eventually([&] { return found(other, "api") == there; })) << "its check is kept, too";
}

TEST_F(ServicesTest, OneThatDoesNotSayInTimeThatItIsWellIsCritical) {
  AgentProcess& agent = start({.name = host_name(1)});
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  EXPECT_EQ(found(agent, "job"), List()) << "once it knows what there is";
  const std::vector<std::string> words = {"service", "register", "job",  "--port",
                                          "90",      "--ttl",    "500ms"};
  // Its time may be over before it is looked for.
  const auto passes_once_registered = [&] {
    EXPECT_THAT(command(agent, words), HasSubstr("registered job"));
    return found(agent, "job") == List{host_name(1) + " 127.0.0.1:90 passing"};
  };
  EXPECT_TRUE(eventually(passes_once_registered));
  EXPECT_TRUE(eventually([&] { return found(agent, "job").empty(); }));
  EXPECT_TRUE(eventually(passes_once_registered));
}

TEST_F(ServicesTest, CriticalOnesLeaveTheLookUps) {
  AgentProcess& agent = start({.name = host_name(1)});
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  const auto put = [&](const std::string& body) {
    const auto answer =
        agent.request({.method = "PUT", .target = "/v1/self/services/web", .body = body});
    EXPECT_EQ(answer ? answer->status : 0, 200U);
  };
  put(R"({"port":80,"health":"warning"})");
  EXPECT_TRUE(eventually(
      [&] { return found(agent, "web") == List{host_name(1) + " 127.0.0.1:80 warning"}; }));
  EXPECT_EQ(found(agent, "web?passing=true"), List());
  put(R"({"port":80,"health":"critical"})");
  EXPECT_TRUE(eventually([&] { return found(agent, "web").empty(); }));
  EXPECT_EQ(found(agent, "web?critical=true"), List{host_name(1) + " 127.0.0.1:80 critical"});
}

TEST_F(ServicesTest, ACommandOfTheConfigurationSaysHowOneIs) {
  use_no_extras();  // --service would replace the list of the file
  const auto file = directory() / "agent.yaml";
  const auto state = directory() / "state";
  std::ofstream(state) << "exit 0\n";
  std::ofstream(file) << "services:\n- name: disk\n  port: 9\n  check: {type: command, target: "
                      << "\". " << state.string()
                      << "\", interval: 100ms, misses: 1, successes: 3}\n";
  AgentProcess& agent = start({.name = host_name(1), .flags = {"--config", file}});
  EXPECT_TRUE(eventually(
      [&] { return found(agent, "disk") == List{host_name(1) + " 127.0.0.1:9 passing"}; }));
  std::ofstream(state) << "echo nearly full; exit 1\n";
  EXPECT_TRUE(eventually(
      [&] { return found(agent, "disk") == List{host_name(1) + " 127.0.0.1:9 warning"}; }));
  EXPECT_EQ(agent.get("/v1/services/disk")["instances"][0]["note"], "nearly full");
  std::ofstream(state) << "exit 2\n";
  EXPECT_TRUE(eventually([&] { return found(agent, "disk").empty(); }));
  const auto runs = directory() / "runs";
  std::ofstream(state) << "echo x >>" << runs.string() << "\n";
  EXPECT_TRUE(eventually(
      [&] { return found(agent, "disk") == List{host_name(1) + " 127.0.0.1:9 passing"}; }));
  EXPECT_GE(read_file(runs).size() / 2, 3U) << "one success alone may be luck";

  // Whoever reaches the API may not have a command run.
  const auto answer =
      agent.request({.method = "PUT",
                     .target = "/v1/self/services/evil",
                     .body = R"({"check":{"type":"command","target":"touch /tmp/evil"}})"});
  ASSERT_TRUE(answer.has_value());
  EXPECT_EQ(answer->status, 400U);
  EXPECT_THAT(answer->body, HasSubstr("own configuration file"));
}

TEST_F(ServicesTest, ItsOwnWordCountsAfterARestart) {
  AgentProcess& agent = start({.name = host_name(1)});
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  command(agent, {"service", "register", "job", "--port", "90"});
  command(agent, {"service", "report", "job", "critical", "--note", "maintenance"});
  agent.kill();
  agent.start();
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  EXPECT_THAT(command(agent, {"service", "lookup", "job"}),
              HasSubstr("on " + host_name(1) + " (maintenance)"));
  command(agent, {"service", "register", "job", "--port", "91"});
  EXPECT_EQ(found(agent, "job?critical=true"), List{host_name(1) + " 127.0.0.1:91 critical"})
      << "another port says nothing of how it is";
}

TEST_F(ServicesTest, OneThatStaysCriticalIsTakenBackAndThatIsSaid) {
  AgentProcess& agent = start({.name = host_name(1)});
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  EXPECT_THAT(
      command(agent, {"service", "register", "job", "--port", "90", "--remove-after", "1s"}),
      HasSubstr("registered job"));
  EXPECT_EQ(command(agent, {"service", "report", "job", "critical", "--note", "no disk"}),
            "'job' is critical\n");
  EXPECT_TRUE(eventually([&] { return found(agent, "job?critical=true").empty(); }));
  EXPECT_TRUE(eventually([&] {
    return agent.log().contains(
        "the service 'job' was critical for 1s, so this member no longer offers it (no disk)");
  }));
  EXPECT_THAT(command(agent, {"service", "report", "job", "passing"}),
              HasSubstr("offers no service with the id 'job'"));
}

TEST_F(ServicesTest, AWatchShowsEachChangeAndGoesOnAfterARestart) {
  AgentProcess& agent = start({.name = host_name(1), .flags = {"--service", "web:80"}});
  AgentProcess& other = start({.name = host_name(2), .join = {agent.bind()}});
  ASSERT_TRUE(await_all_see_all({&agent, &other}));
  const auto out = directory() / "watch.out";
  const Child watch(
      {.command = {program_under_test(), "service", "watch", "web", "--http", agent.http()},
       .out = out,
       .err = directory() / "watch.err"});
  const auto shows = [&out](const std::string& text) {
    return eventually([&] { return read_file(out).contains(text); });
  };
  EXPECT_TRUE(shows("+ 127.0.0.1:80  " + host_name(1) + "  passing\n"));
  command(other, {"service", "register", "web", "--port", "81"});
  EXPECT_TRUE(shows("+ 127.0.0.2:81  " + host_name(2) + "  passing\n"));
  command(other, {"service", "report", "web", "warning", "--note", "slow"});
  EXPECT_TRUE(shows("~ 127.0.0.2:81  " + host_name(2) + "  warning: slow\n"));

  agent.kill();
  agent.start();
  ASSERT_TRUE(await_all_see_all({&agent, &other}));
  other.kill();
  EXPECT_TRUE(shows("- 127.0.0.2:81  " + host_name(2) + "\n")) << read_file(out);
}

}  // namespace
}  // namespace rollcall::test
