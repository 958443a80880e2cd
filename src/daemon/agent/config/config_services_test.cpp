// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "daemon/agent/config/config.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

std::expected<Config, ConfigProblems> from_text(const std::string& yaml) {
  return resolve({parse_config_text(yaml, "agent.yaml")});
}

std::string first_problem(const std::string& yaml) {
  const auto config = from_text(yaml);
  return config ? "" : to_text(config.error().front());
}

TEST(ConfigServicesTest, TakesWordsAndMapsSideBySide) {
  const auto config = from_text(R"(
services:
  - cache:6379
  - name: web
    id: web-1
    port: 80
    address: 10.0.0.9
    tags: [eu, 2]
    meta: {version: 1.20, on: true}
    check: http://127.0.0.1/up
  - name: disk
    check: {type: command, target: "test -w /srv", interval: 30s, misses: 1, successes: 2}
    remove_after: 1h
  - {name: job, ttl: 10m, health: critical}
)");
  ASSERT_TRUE(config.has_value()) << to_text(config.error().front());
  const std::vector<Service> wanted = {
      {.name = "cache", .port = 6379},
      {.id = "web-1",
       .name = "web",
       .address = "10.0.0.9",
       .port = 80,
       .tags = {"eu", "2"},
       .meta = {{"on", "true"}, {"version", "1.20"}},
       .check = {.type = CheckType::http, .target = "http://127.0.0.1/up"}},
      {.name = "disk",
       .check = {.type = CheckType::command,
                 .target = "test -w /srv",
                 .interval = 30s,
                 .misses = 1,
                 .successes = 2},
       .remove_after = 1h},
      {.name = "job", .health = Health::critical, .ttl = 10min}};
  EXPECT_EQ(config->settings.services, wanted);

  const auto again = from_text(dump_yaml(*config));
  ASSERT_TRUE(again.has_value()) << to_text(again.error().front());
  EXPECT_EQ(again->settings.services, wanted) << dump_yaml(*config);
}

TEST(ConfigServicesTest, TakesMetaThatIsNamedLikeANumericField) {
  const auto config = from_text("service: [{name: web, meta: {port: 80}}]\n");

  ASSERT_TRUE(config.has_value()) << to_text(config.error().front());
  EXPECT_EQ(config->settings.services.front().meta.at("port"), "80");
}

TEST(ConfigServicesTest, SaysWhichServiceIsWrongAndWhat) {
  EXPECT_THAT(first_problem("service:\n- web:80\n- {name: db, port: x}\n"),
              HasSubstr("agent.yaml:3:3: service: service 2: port: found \"x\"; allowed: a whole"));
  EXPECT_THAT(first_problem("service: [{port: 80}]\n"), HasSubstr("service 1: name: found ''"));
  EXPECT_THAT(first_problem("service: [{name: a, prot: 1}]\n"), HasSubstr("unknown field 'prot'"));
  EXPECT_THAT(first_problem("service: [{name: a, name: b}]\n"), HasSubstr("found 'name' twice"));
  EXPECT_THAT(first_problem("service: [{name: a, meta: {b: {c: {d: {e: {f: {g: h}}}}}}}]\n"),
              HasSubstr("nested too deeply"));
  EXPECT_THAT(first_problem("service: [[web]]\n"), HasSubstr("service 1: this is not a service"));
  EXPECT_THAT(first_problem("service:\n- a:1\n- {name: b, tags: [ä]}\n"),
              HasSubstr("agent.yaml:3:3: service: service 2: tags: found 'ä'"));
  EXPECT_EQ(from_text("service: [{name: a, prt: 1}, {name: b, port: x}]\n").error().size(), 2U);
  EXPECT_EQ(from_text("service: {name: web, port: 80}\n")->settings.services.size(), 1U);
  EXPECT_THAT(first_problem("service: [{name: a, check: ftp}]\n"),
              HasSubstr("check: found \"ftp\""));
}

TEST(ConfigServicesTest, NamesTheUsualSlipsInAFile) {
  EXPECT_THAT(first_problem("name: {{ inventory_hostname }}\n"), HasSubstr("a template"));
  EXPECT_THAT(first_problem("tag:\n- role: web\n"), HasSubstr("without a dash"));
  EXPECT_THAT(first_problem("service: a:1\nservices: b:2\n"), HasSubstr("also as service"));
}

}  // namespace
}  // namespace rollcall::agent
