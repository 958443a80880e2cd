// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"
#include "system/http/raw_socket_test.hpp"

/// Programs that others wrote for Consul, and Prometheus, find services here as they are.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class ConsulClientsTest : public ProcessTest {
 protected:
  AgentProcess& start_with_consul() {
    use_no_extras();
    use_ipv4();
    AgentProcess& agent =
        start({.name = host_name(1), .flags = {"--consul-api", consul_.address()}});
    EXPECT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
    return agent;
  }
  /// Where scripts/clients puts those that Debian cannot have side by side.
  static std::filesystem::path fetched(const std::string& what) {
    return std::filesystem::path(ROLLCALL_BINARY).parent_path().parent_path() / "clients" / what;
  }
  void expect_ok(const std::vector<std::string>& command,
                 std::vector<std::string> environment = {}) {
    environment.push_back("AGENT_NAME=" + start_with_consul().name());
    const RunResult result = run(command, environment);
    EXPECT_EQ(result.status, 0);
    EXPECT_EQ(result.out, "ok\n") << result.err;
  }

  FreePort consul_;
};
using ConsulClientsSoloTest = ConsulClientsTest;

TEST_F(ConsulClientsTest, PythonConsul) {
  expect_ok({"/usr/bin/python3", ROLLCALL_SOURCE_DIR "/tests/consul/consul_client_test.py",
             std::to_string(consul_.number())});
}

TEST_F(ConsulClientsTest, PythonConsul2) {
  const auto place = fetched("consul2/usr/lib/python3/dist-packages");
  if (!exists(place)) GTEST_SKIP() << "scripts/clients has not fetched it to " << place;
  expect_ok({"/usr/bin/python3", ROLLCALL_SOURCE_DIR "/tests/consul/consul_client_test.py",
             std::to_string(consul_.number())},
            {"PYTHONPATH=" + place.string()});
}

TEST_F(ConsulClientsTest, NodeConsul) {
  const auto place = fetched("node_modules");
  if (!exists(place / "consul")) GTEST_SKIP() << "scripts/clients has not fetched it to " << place;
  expect_ok({"node", ROLLCALL_SOURCE_DIR "/tests/consul/consul_client.cjs",
             std::to_string(consul_.number())},
            {"NODE_PATH=" + place.string()});
}

TEST_F(ConsulClientsSoloTest, DifferFromARealConsulOnlyAsTheManualSays) {
  const auto consul = fetched("consul/bin/consul");
  if (!exists(consul)) GTEST_SKIP() << "scripts/clients has not fetched it to " << consul;
  if (run({"unshare", "--net", "true"}).status != 0) {
    GTEST_SKIP() << "only root can make a network of its own";
  }
  const std::string script = ROLLCALL_SOURCE_DIR "/tests/consul/compare_test.py";
  const RunResult result = run({"unshare", "--net", "--pid", "--fork", "--kill-child",
                                "--mount-proc", script, program_under_test(), consul});
  EXPECT_EQ(result.status, 0) << result.out << result.err;
}

/// A client that waits for news of a service must not hear that there is none because its agent
/// ends, or has just begun.
TEST_F(ConsulClientsSoloTest, AreNotToldThatThereIsNothingByARestart) {
  const AgentProcess& owner = start({.name = host_name(0), .flags = {"--service", "web:80"}});
  AgentProcess& agent = start(
      {.name = host_name(1), .join = {owner.bind()}, .flags = {"--consul-api", consul_.address()}});
  const auto send = [&](const std::string& query) {
    http::RawSocket socket(consul_.address());
    socket.send("GET /v1/health/service/web" + query + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    return socket;
  };
  const auto index_of = [](const http::Answer& answer) {
    const std::string name = "X-Consul-Index: ";
    return answer.head.substr(answer.head.find(name) + name.size(), 16);
  };
  const auto is_serving = [&] { return agent.status_of("/healthz") == 200; };
  ASSERT_TRUE(eventually(is_serving));
  http::Answer answer;
  ASSERT_TRUE(eventually([&] {
    answer = send("").read_answer();
    return answer.body.contains("\"Port\":80");
  }));
  for (const int signal : {SIGTERM, SIGKILL}) {
    const std::string query = "?wait=60s&index=" + index_of(answer);
    http::RawSocket waiting = send(query);
    EXPECT_FALSE(waiting.wait_readable(std::chrono::milliseconds(300))) << "it waits";
    agent.signal(signal);
    agent.wait();
    EXPECT_NE(waiting.read_answer().body, "[]");
    agent.start();
    ASSERT_TRUE(eventually(is_serving));
    EXPECT_THAT(send(query).read_answer().body, HasSubstr("\"Port\":80"));
    answer = send("").read_answer();
  }
}

/// Prometheus with a configuration, asked for its targets.
class PrometheusTest : public ConsulClientsTest {
 protected:
  void start_prometheus(const std::string& program, const std::string& discovery) {
    const auto file = directory() / "prometheus.yml";
    std::ofstream(file)
        << "scrape_configs:\n  - job_name: found\n    " << discovery
        << "\n    relabel_configs:\n"
           "      - source_labels: [__meta_consul_service,__meta_rollcall_service]\n"
           "        separator: ''\n        target_label: service\n";
    const auto log = directory() / "prometheus.log";
    prometheus_ = std::make_unique<Child>(
        ChildPlan{.command = {program, "--config.file=" + file.string(),
                              "--storage.tsdb.path=" + (directory() / "tsdb").string(),
                              "--web.listen-address=" + web_.address()},
                  .out = log,
                  .err = log});
  }
  /// "127.0.0.1:80 web" for each.
  [[nodiscard]] std::set<std::string> targets() const {
    std::set<std::string> found;
    const auto answer = http::fetch({"127.0.0.1", web_.number()}, {.target = "/api/v1/targets"},
                                    std::chrono::seconds(5));
    const Json json = answer ? Json::parse(answer->body, nullptr, false) : Json();
    if (!json.is_object() || !json.contains("data")) return found;
    for (const Json& one : json["data"]["activeTargets"]) {
      found.insert(one["labels"]["instance"].get<std::string>() + " " +
                   one["labels"]["service"].get<std::string>());
    }
    return found;
  }
  void expect_targets(const std::set<std::string>& wanted) {
    EXPECT_TRUE(eventually([&] { return targets() == wanted; }))
        << testing::PrintToString(targets()) << read_file(directory() / "prometheus.log");
  }
  void expect_to_follow(AgentProcess& first, const std::string& program,
                        const std::string& discovery) {
    AgentProcess& second =
        start({.name = host_name(2), .join = {first.bind()}, .flags = {"--service", "web:9102"}});
    ASSERT_EQ(
        rollcall({"service", "register", "web", "--port", "9101", "--http", first.http()}).status,
        0);
    start_prometheus(program, discovery);
    expect_targets({"127.0.0.1:9101 web", "127.0.0.2:9102 web"});
    second.kill();
    expect_targets({"127.0.0.1:9101 web"});
  }

  FreePort web_;
  std::unique_ptr<Child> prometheus_;
};

TEST_F(PrometheusTest, FindsTargetsAsItDoesInConsul) {
  const auto program = fetched("prometheus/bin/prometheus");
  if (!exists(program)) GTEST_SKIP() << "scripts/clients has not fetched it to " << program;
  expect_to_follow(
      start_with_consul(), program,
      "consul_sd_configs: [{server: '" + consul_.address() + "', refresh_interval: 1s}]");
}

TEST_F(PrometheusTest, FindsTargetsByItsOwnFormat) {
  AgentProcess& first = start_with_consul();
  expect_to_follow(first, "prometheus",
                   "http_sd_configs: [{url: 'http://" + first.http() +
                       "/v1/services?format=prometheus', refresh_interval: 1s}]");
}

}  // namespace
}  // namespace rollcall::test
