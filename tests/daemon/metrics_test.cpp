// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <filesystem>
#include <fstream>
#include <set>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// What Prometheus makes of a cluster.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

const std::filesystem::path deploy_files = std::filesystem::path(ROLLCALL_SOURCE_DIR) / "deploy";

class MetricsTest : public ProcessTest {
 protected:
  void start_prometheus(const std::vector<AgentProcess*>& agents) {
    const auto file = directory() / "prometheus.yml";
    std::ofstream config(file);
    config
        << "global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}\n"
           "rule_files: ['"
        << (deploy_files / "prometheus/rollcall.rules.yml").string()
        << "']\nscrape_configs:\n  - job_name: rollcall\n    static_configs:\n      - targets: [";
    for (const AgentProcess* agent : agents) config << "'" << agent->http() << "',";
    config << "]\n";
    config.close();
    prometheus_ = std::make_unique<Child>(
        ChildPlan{.command = {"prometheus", "--config.file=" + file.string(),
                              "--storage.tsdb.path=" + (directory() / "tsdb").string(),
                              "--web.listen-address=" + web_.address()},
                  .out = log_,
                  .err = log_});
  }
  [[nodiscard]] Json get(const std::string& target) const {
    const auto answer =
        http::fetch({"127.0.0.1", web_.number()}, {.target = target}, std::chrono::seconds(5));
    const Json json = answer ? Json::parse(answer->body, nullptr, false) : Json();
    return json.is_object() ? json : Json::object();
  }
  /// The value of an expression, if it has one; else what Prometheus says of it.
  [[nodiscard]] std::string value_of(const std::string& expression) const {
    const Json answer = get("/api/v1/query?query=" + http::percent_encoded(expression));
    if (answer.value("status", "") != "success") return answer.dump();
    const Json& found = answer["data"]["result"];
    return found.empty() ? "nothing" : found[0]["value"][1].get<std::string>();
  }
  [[nodiscard]] std::set<std::string> firing() const {
    std::set<std::string> names;
    const Json answer = get("/api/v1/alerts");
    if (!answer.contains("data")) return names;
    for (const Json& alert : answer["data"]["alerts"]) {
      if (alert["state"] == "firing") names.insert(alert["labels"]["alertname"]);
    }
    return names;
  }

  FreePort web_;
  std::filesystem::path log_ = directory() / "prometheus.log";
  std::unique_ptr<Child> prometheus_;
};

TEST_F(MetricsTest, AKilledMemberRaisesItsAlert) {
  const auto agents = start_cluster(3);
  start_prometheus(agents);
  ASSERT_TRUE(eventually([&] { return value_of("sum(rollcall_members{state=\"alive\"})") == "9"; }))
      << read_file(log_);
  EXPECT_EQ(firing(), std::set<std::string>());
  agents[2]->kill();
  EXPECT_TRUE(eventually([&] { return firing().contains("RollcallMemberFailed"); }));
  EXPECT_EQ(firing(), std::set<std::string>{"RollcallMemberFailed"});
}

TEST_F(MetricsTest, EveryPanelOfTheDashboardHasAnExpressionThatHolds) {
  const auto agents = start_cluster(1, {"--service", "web:80"});
  const http::ClientRequest worker{.method = "PUT",
                                   .target = "/v1/groups/clicks/members/worker",
                                   .body = R"({"ttl":"1h","shards":4})"};
  ASSERT_TRUE(eventually([&] {
    const auto answer = agents[0]->request(worker);
    return answer && answer->status == 200;
  }));
  start_prometheus(agents);
  ASSERT_TRUE(eventually([&] { return value_of("rollcall_ready") == "1"; })) << read_file(log_);
  const Json dashboard = Json::parse(read_file(deploy_files / "grafana/rollcall.json"));
  std::size_t checked = 0;
  for (const Json& panel : dashboard["panels"]) {
    for (const Json& target : panel["targets"]) {
      std::string expression = target["expr"];
      for (auto at = expression.find("$job"); at != std::string::npos;
           at = expression.find("$job")) {
        expression.replace(at, 4, "rollcall");
      }
      // Some need a second scrape, or a failure, before they have a value.
      EXPECT_THAT(value_of(expression), testing::Not(HasSubstr("error"))) << expression;
      const auto name = expression.find("rollcall_");
      const auto end = expression.find_first_of("{[ ", name);
      // A scrape that was too slow leaves a gap.
      const std::string metric = expression.substr(name, end - name);
      EXPECT_TRUE(eventually([&] { return value_of(metric) != "nothing"; })) << expression;
      ++checked;
    }
  }
  EXPECT_GT(checked, 10U);
}

TEST_F(MetricsTest, KeepToPrometheusConventions) {
  const auto agents = start_cluster(1, {"--service", "web:80"});
  const auto page = directory() / "metrics";
  std::ofstream(page) << agents[0]->request({.target = "/metrics"})->body;
  const auto promtool = [](const std::string& words) {
    return run({"sh", "-c", "promtool " + words});
  };
  const RunResult metrics = promtool("check metrics < " + page.string());
  EXPECT_EQ(metrics.status, 0) << metrics.out << metrics.err << read_file(page);
  EXPECT_EQ(metrics.out + metrics.err, "");
  for (const char* const words : {"check rules rollcall.rules.yml", "test rules *.test.yml"}) {
    const RunResult rules = run(
        {"sh", "-c", "cd \"$0\" && promtool " + std::string(words), deploy_files / "prometheus"});
    EXPECT_EQ(rules.status, 0) << rules.out << rules.err;
  }
}

}  // namespace
}  // namespace rollcall::test
