// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/served_health.hpp"

#include <gtest/gtest.h>

namespace rollcall::client {
namespace {

using namespace std::chrono_literals;

constexpr Instant reported_at{1000h};

TEST(ServedHealthTest, TakesTheIdsThatTheAgentWould) {
  const ServedHealth plain({.service = {.name = "web", .port = 80}, .check_port = false});
  const ServedHealth checked({.service = {.name = "web", .port = 80}});
  const ServedHealth one({.service = {.name = "web", .port = 80, .checks = {{.ttl = 1min}}}});
  const ServedHealth two(
      {.service = {.name = "web", .checks = {{.id = "db", .ttl = 1min}, {.ttl = 1min}}}});

  EXPECT_TRUE(plain.takes("web-80"));
  EXPECT_FALSE(plain.takes("web"));
  EXPECT_FALSE(checked.takes("web-80"));
  EXPECT_TRUE(one.takes("web-80"));
  EXPECT_FALSE(two.takes("web"));
  EXPECT_TRUE(two.takes("web:db"));
  EXPECT_TRUE(two.takes("web:service:web:2"));
}

TEST(ServedHealthTest, TheDefinitionHasTheLastReportWithANoteThatFits) {
  ServedHealth served({.service = {.name = "web", .health = Health::critical}});
  EXPECT_FALSE(served.definition(reported_at).reported);

  served.record({"web", {Health::passing, ""}, reported_at});
  served.record({"web", {Health::warning, std::string(300, 'x')}, reported_at});

  const api::ServedService later = served.definition(reported_at + 24h);
  EXPECT_TRUE(later.reported);
  EXPECT_EQ(later.service.health, Health::warning);
  EXPECT_EQ(later.service.note, std::string(256, 'x'));
}

TEST(ServedHealthTest, AReportEndsWithItsTtl) {
  ServedHealth served({.service = {.name = "web", .checks = {{.id = "db", .ttl = 1min}}}});

  served.record({"web:db", {Health::passing, ""}, reported_at});

  EXPECT_EQ(served.definition(reported_at + 59s).service.checks[0].health, Health::passing);
  EXPECT_TRUE(served.next_undelivered(reported_at + 59s));
  EXPECT_EQ(served.definition(reported_at + 60s).service.checks[0].health, Health::critical);
  EXPECT_FALSE(served.next_undelivered(reported_at + 60s));
}

TEST(ServedHealthTest, TheAnswerToAnOlderReportDoesNotConfirmANewerOne) {
  ServedHealth served({.service = {.name = "web"}});
  served.record({"web", {Health::passing, ""}, reported_at});
  const std::uint64_t older = served.next_undelivered(reported_at).value().serial;
  served.record({"web", {Health::critical, ""}, reported_at});

  served.on_delivered(older);
  const ServedHealth::Report newer = served.next_undelivered(reported_at).value();
  EXPECT_EQ(newer.body.health, Health::critical);

  served.on_delivered(newer.serial);
  EXPECT_FALSE(served.next_undelivered(reported_at));
}

}  // namespace
}  // namespace rollcall::client
