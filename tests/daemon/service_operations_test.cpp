// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <fstream>

#include <gmock/gmock.h>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

/// What operators do with services every day.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class ServiceOperationsTest : public ProcessTest {
 protected:
  void SetUp() override {
    use_no_extras();
    use_ipv4();
    std::ofstream(config_) << web_;
    reader_ = &start({.name = host_name(1), .flags = {"--dns", dns_.address()}});
    owner_ =
        &start({.name = host_name(2), .join = {reader_->bind()}, .flags = {"--config", config_}});
    ASSERT_TRUE(await_count("web", 1));
  }
  [[nodiscard]] int count(const std::string& name) const {
    return reader_->get("/v1/services/" + name).value("count", -1);
  }
  [[nodiscard]] bool await_count(const std::string& name, int wanted) const {
    return eventually([&] { return count(name) == wanted; });
  }
  [[nodiscard]] static RunResult run_at(const AgentProcess* agent, std::vector<std::string> words) {
    words.insert(words.end(), {"--http", agent->http()});
    return rollcall(words);
  }
  [[nodiscard]] static std::string say(const AgentProcess* agent,
                                       const std::vector<std::string>& words) {
    const RunResult result = run_at(agent, words);
    return result.out + result.err;
  }
  static void expect_done(const AgentProcess* agent, const std::vector<std::string>& words) {
    const RunResult result = run_at(agent, words);
    EXPECT_EQ(result.status, 0) << result.out << result.err;
  }
  [[nodiscard]] std::string dig() const {
    return run({"dig", "@127.0.0.1", "-p", std::to_string(dns_.number()), "+time=20",
                "web.service.rollcall", "SRV"})
        .out;
  }
  /// What the reader's events say about services.
  [[nodiscard]] std::size_t changes() const {
    return static_cast<std::size_t>(std::ranges::count_if(
        reader_->events(), [](const Json& one) { return one.contains("services"); }));
  }

  FreePort dns_;
  std::string config_ = directory() / "rollcall.yaml";
  std::string web_ =
      "service:\n- {name: web, port: 8080, weight: 7, check: {type: command, target: 'true', "
      "interval: 1h, timeout: 1m, successes: 3}}\n";
  AgentProcess* reader_ = nullptr;
  AgentProcess* owner_ = nullptr;
};

TEST_F(ServiceOperationsTest, APlannedRestartChangesNothingForOthers) {
  const std::size_t before = changes();
  owner_->signal(SIGUSR2);
  EXPECT_EQ(owner_->wait(), 0);
  ASSERT_TRUE(reader_->await_state(owner_->name(), "left"));
  EXPECT_THAT(dig(), HasSubstr("1 7 8080 " + owner_->name()));

  owner_->start();
  ASSERT_TRUE(eventually([&] { return owner_->phase() == "joined"; }));
  EXPECT_EQ(say(owner_, {"service", "register", "cache"}), "registered cache\n");
  ASSERT_TRUE(await_count("cache", 1));
  EXPECT_EQ(changes(), before + 1);

  owner_->signal(SIGTERM);
  ASSERT_TRUE(reader_->await_state(owner_->name(), "left"));
  EXPECT_EQ(count("web"), 0);
}

TEST_F(ServiceOperationsTest, AnAgentThatReachesNobodyDoesNotSayThatThereIsNothing) {
  // The log's only voter decides alone, so it is the other one that is cut off.
  owner_->signal(SIGTERM);
  owner_->wait();
  reader_->kill();
  const std::string seen = directory() / "seen";
  owner_->add_flags({"--dns", dns_.address(), "--handler", "service:cache=cat >'" + seen + "'"});
  owner_->start();
  ASSERT_TRUE(eventually([&] { return owner_->phase() == "alone"; }));
  EXPECT_EQ(owner_->status_of("/v1/services/cache"), 503U);
  EXPECT_THAT(dig(), HasSubstr("status: SERVFAIL"));
  EXPECT_FALSE(std::filesystem::exists(seen));
}

TEST_F(ServiceOperationsTest, ADrainIsExplainedEverywhere) {
  EXPECT_EQ(say(owner_, {"service", "drain", "web", "--reason", "deploy 4711"}), "drained 'web'\n");
  ASSERT_TRUE(await_count("web", 0));
  EXPECT_THAT(say(reader_, {"service", "lookup", "web", "--all"}),
              HasSubstr("drained: deploy 4711"));
  EXPECT_THAT(say(reader_, {"doctor", "--json"}),
              HasSubstr("web on " + owner_->name() + " is critical (drained: deploy 4711)"));
  EXPECT_TRUE(eventually(
      [&] { return reader_->log().contains("service web is critical: drained: deploy 4711"); }));
  expect_done(owner_, {"service", "resume", "web"});
  ASSERT_TRUE(await_count("web", 1));

  EXPECT_THAT(say(owner_, {"service", "drain"}), HasSubstr("either a service's id or --all"));
  expect_done(owner_, {"service", "drain", "--all"});
  ASSERT_TRUE(await_count("web", 0));
  expect_done(owner_, {"service", "resume", "--all"});
  EXPECT_TRUE(await_count("web", 1));
}

TEST_F(ServiceOperationsTest, AReloadTouchesOnlyWhatHasChanged) {
  const std::size_t before = changes();
  const std::string seen = directory() / "seen";
  expect_done(owner_, {"event", "deploy", "earlier"});
  std::ofstream(config_)
      << web_
      << "- cache:6379\nhandler:\n  query:uptime: echo 42 days\n  user:deploy: cat /dev/stdin >>'"
      << seen << "'\n";
  owner_->signal(SIGHUP);
  ASSERT_TRUE(eventually([&] { return owner_->log().contains("reloaded"); }));
  ASSERT_TRUE(await_count("cache", 1));
  EXPECT_EQ(changes(), before + 1);
  EXPECT_THAT(say(reader_, {"query", "uptime"}), HasSubstr("42 days"));
  expect_done(owner_, {"event", "deploy", "later"});
  EXPECT_TRUE(eventually([&] { return read_file(seen).contains("later"); }));
  EXPECT_FALSE(read_file(seen).contains("earlier"));

  std::ofstream(config_) << web_;
  owner_->signal(SIGHUP);
  EXPECT_TRUE(await_count("cache", 0));
}

TEST_F(ServiceOperationsTest, OneOfTwoChecksMakesAServiceCritical) {
  const FreePort closed;
  expect_done(owner_, {"service", "register", "shop.api", "--check",
                       "http://" + reader_->http() + "/healthz", "--check-header", "X-Probe=1",
                       "--check", "tcp://" + closed.address()});
  EXPECT_TRUE(eventually([&] {
    return say(reader_, {"service", "lookup", "shop.api"})
        .contains("check 2 (tcp): Connection refused");
  }));
  const auto refused =
      owner_->request({.method = "PUT",
                       .target = "/v1/self/services/x",
                       .body = R"({"checks":[{"type":"command","target":"true"}]})"});
  EXPECT_THAT(refused.value().body, HasSubstr("only in an agent's own configuration file"));
}

TEST_F(ServiceOperationsTest, TagsAreSetAndDeleted) {
  EXPECT_THAT(say(owner_, {"tags", "role=db", "zone=eu-west-1a"}),
              HasSubstr("role=db\nzone=eu-west-1a\n"));
  expect_done(owner_, {"tags", "--delete", "role"});
  EXPECT_EQ(say(owner_, {"tags"}), "zone=eu-west-1a\n");
}

TEST_F(ServiceOperationsTest, ConsulsServiceFilesAreLoaded) {
  const auto place = directory() / "consul.d";
  create_directory(place);
  std::ofstream(place / "consul.json") << R"({"datacenter": "dc1"})";
  std::ofstream(place / "postgres.json")
      << R"({"services": [{"name": "postgres", "port": 5432, "meta": {"port": "9187"}, "weights": {"passing": 10}, "enable_tag_override": false,
  "checks": [{"args": ["test", "it's up", "=", "it's up"], "interval": "5s"}, {"ttl": "1h", "status": "passing"}]}]})";
  std::ofstream(config_) << web_ << "service-files: " << place << "\n";
  owner_->signal(SIGHUP);
  ASSERT_TRUE(await_count("postgres", 1));
  EXPECT_EQ(reader_->get("/v1/services/postgres")["instances"][0]["weight"], 10);

  std::ofstream(place / "web.json") << R"({"service": {"name": "www"}, "port": 80})";
  EXPECT_THAT(rollcall({"config", "check", config_}).err, HasSubstr("are ignored: port"));
  std::ofstream(place / "web.json") << R"({"service": {"name": "web"}})";
  EXPECT_THAT(rollcall({"config", "check", config_}).err,
              HasSubstr("web.json:1:13: service-files: 'web' is given twice, first in " + config_));
  std::ofstream(place / "web.json") << R"({"service": {"name": "www", "check": {"tcp": ":80"}}})";
  EXPECT_THAT(rollcall({"config", "check", config_}).err,
              HasSubstr("web.json:1:13: service-files: a check needs an Interval"));
}

TEST_F(ServiceOperationsTest, OtherUsersCannotReadThePasswordsOfChecks) {
  using std::filesystem::perms;
  for (const char* const file : {"rollcall.db", "rollcall.db-wal"}) {
    EXPECT_EQ(status(owner_->data_directory() / file).permissions() & perms::others_all,
              perms::none)
        << file;
  }
}

TEST_F(ServiceOperationsTest, DnsAnswersCanBeLimited) {
  const FreePort port;
  const AgentProcess& limited = start({.name = host_name(3),
                                       .join = {reader_->bind()},
                                       .flags = {"--dns", port.address(), "--dns-records", "2"}});
  ASSERT_TRUE(eventually([&] { return limited.phase() == "joined"; }));
  for (const char* const host : {"10.4.0.11", "10.4.0.12", "10.4.0.13", "fd00::14", "fd00::15"}) {
    expect_done(&limited,
                {"service", "register", "api", "--id", host, "--address", host, "--port", "80"});
  }
  ASSERT_TRUE(eventually([&] { return limited.get("/v1/services/api").value("count", 0) == 5; }));
  for (const char* const type : {"A", "AAAA", "SRV"}) {
    EXPECT_THAT(run({"dig", "@127.0.0.1", "-p", std::to_string(port.number()), "+time=20",
                     "+ignore", "api.service.rollcall", type})
                    .out,
                HasSubstr("flags: qr aa rd; QUERY: 1, ANSWER: 2,"));
  }
}

TEST_F(ServiceOperationsTest, DoctorShowsAFailedReloadUntilOneSucceeds) {
  std::ofstream(config_) << web_ << "- cache:63790000\n";
  owner_->signal(SIGHUP);
  ASSERT_TRUE(eventually([&] { return owner_->log().contains("not reloaded"); }));
  EXPECT_THAT(say(owner_, {"doctor", "--json"}), HasSubstr("the last reload failed at " + config_));
  EXPECT_EQ(count("web"), 1);

  std::ofstream(config_) << web_;
  owner_->signal(SIGHUP);
  EXPECT_TRUE(
      eventually([&] { return !say(owner_, {"doctor", "--json"}).contains("last reload"); }));

  std::ofstream(config_) << web_ << "dns-ttl: 5s\n";
  owner_->signal(SIGHUP);
  EXPECT_TRUE(eventually(
      [&] { return say(owner_, {"doctor", "--json"}).contains("wait for a restart: dns-ttl"); }));
}

TEST_F(ServiceOperationsTest, ANewcomerSaysWhoseRestartItWaitsFor) {
  owner_->signal(SIGUSR2);
  ASSERT_TRUE(reader_->await_state(owner_->name(), "left"));
  const AgentProcess& newcomer = start({.name = host_name(3), .join = {reader_->bind()}});
  EXPECT_TRUE(
      eventually([&] { return newcomer.log().contains(owner_->name() + " (restarting)"); }));
}

TEST_F(ServiceOperationsTest, AResumeNamesTheDrainsThatStay) {
  expect_done(owner_, {"service", "register", "cache"});
  expect_done(owner_, {"service", "drain", "--all"});
  EXPECT_EQ(say(owner_, {"service", "resume", "web"}),
            "resumed 'web'; the whole member is still drained\n");
  expect_done(owner_, {"service", "drain", "web"});
  EXPECT_EQ(say(owner_, {"service", "resume", "--all"}),
            "resumed this member; these services are still drained: web\n");
}

TEST_F(ServiceOperationsTest, AWarningHasItsOwnWeight) {
  expect_done(reader_, {"service", "register", "web", "--port", "81", "--weight", "10",
                        "--warning-weight", "3"});
  expect_done(reader_, {"service", "report", "web", "warning"});
  EXPECT_THAT(dig(), HasSubstr("1 3 81 " + reader_->name()));
}

TEST_F(ServiceOperationsTest, ChecksThatCrowdOutOthersAreWarnedOf) {
  std::ofstream file(config_);
  file << web_
       << "- {name: quick, check: {type: command, target: 'true', interval: 200ms, timeout: "
          "200ms}}\n";
  for (int i = 0; i < 70; ++i) {
    file << "- {name: nfs-mount-" << i
         << ", check: {type: command, target: 'exec sleep 60', interval: 5s, timeout: 5s}}\n";
  }
  file.close();
  owner_->signal(SIGHUP);
  EXPECT_TRUE(eventually([&] { return owner_->log().contains("health checks run late"); }));
}

}  // namespace
}  // namespace rollcall::test
