// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/values.hpp"

#include <gtest/gtest.h>

#include "base/schema/cluster.hpp"

namespace rollcall::schema {
namespace {

using namespace std::chrono_literals;

TEST(TableTest, GivesEveryKeyItsOwnNames) {
  for (const Key& key : all_keys()) {
    EXPECT_EQ(find_key(key.name), &key);
    for (const std::string_view alias : key.aliases) EXPECT_EQ(find_key(alias), &key);
    EXPECT_FALSE(key.help.empty());
    EXPECT_EQ(key.reload == Reload::live, key.cluster != nullptr) << key.name;
  }
}

TEST(TableTest, ReadsBackEveryDefault) {
  for (const Key& key : all_keys()) {
    const std::string text = value_text({}, key);
    if (text.empty()) continue;
    Settings settings;
    EXPECT_TRUE(assign(settings, key, text).has_value()) << key.name;
    EXPECT_EQ(value_text(settings, key), text) << key.name;
  }
  EXPECT_TRUE(problems_of(Settings()).empty());
}

std::string refusal(std::string_view name, std::string_view text) {
  Settings settings;
  const auto assigned = assign(settings, *find_key(name), text);
  return assigned ? "taken" : assigned.error();
}

/// The same rule for whoever writes a value, and for a program that sets one.
TEST(ValuesTest, AllowWhatTheTableSays) {
  EXPECT_EQ(refusal("begin-after", "-1s"),
            "found '-1s'; allowed: a duration from 0s to 10m, as in 250ms or 1.5s");
  EXPECT_EQ(refusal("voters", "2"), "found '2'; allowed: 1, 3 or 5");
  EXPECT_EQ(refusal("gossip-fanout", "65"),
            "found '65'; allowed: auto, or a whole number from 1 to 64");
  EXPECT_EQ(refusal("detector", "pingak"),
            "found 'pingak'; did you mean pingack? allowed: pingack or gossip");

  Settings settings;
  settings.agreement.voters = 2;
  settings.probe_interval = 1ms;
  const std::vector<FieldProblem> problems = problems_of(settings);
  ASSERT_EQ(problems.size(), 2U);
  EXPECT_EQ(problems[0].message, refusal("voters", "2"));
  EXPECT_EQ(problems[1].message, refusal("probe-interval", "1ms"));
}

TEST(ValuesTest, TakeSharesInPercent) {
  Settings settings;
  ASSERT_TRUE(assign(settings, *find_key("drop-rate"), "5%"));
  EXPECT_EQ(settings.drop_rate, 0.05);
  EXPECT_EQ(value_text(settings, *find_key("drop-rate")), "0.05");
  EXPECT_EQ(refusal("drop-rate", "101%"),
            "found '101%'; allowed: a share from 0 to 1, as in 0.05 or 5%");
  EXPECT_EQ(refusal("drop-rate", "nan"),
            "found 'nan'; allowed: a share from 0 to 1, as in 0.05 or 5%");
}

TEST(ValuesTest, TakePatternsOfAbsolutePaths) {
  const Key& logs = *find_key("searchable-logs");
  Settings settings;
  ASSERT_TRUE(assign(settings, logs, "/var/log/*.log,/srv/app"));
  EXPECT_EQ(value_text(settings, logs), "/var/log/*.log,/srv/app");
  for (const char* const path : {"/", "/*", "app.log", "/var/log/../secret", "/var/.."}) {
    EXPECT_FALSE(assign(settings, logs, path)) << path;
  }
}

TEST(ValuesTest, TakeRangesOfAddresses) {
  const Key& allow = *find_key("allow");
  Settings settings;
  ASSERT_TRUE(assign(settings, allow, "10.0.0.0/24, 10.0.1.7/32,fd00::/64"));
  EXPECT_EQ(value_text(settings, allow), "10.0.0.0/24,10.0.1.7,fd00::/64");
  ASSERT_TRUE(assign(settings, allow, {RawValue::Shape::list, {"10.0.0.7"}}));
  EXPECT_EQ(value_text(settings, allow), "10.0.0.7");
  EXPECT_TRUE(
      refusal("allow", "10.0.0.7,db1").starts_with("found 'db1'; allowed: addresses such as"));
  EXPECT_TRUE(refusal("allow", "10.0.0.7,").starts_with("found '10.0.0.7,'; allowed: "));
}

TEST(ValuesTest, ShowNothingThatCommandsATerminal) {
  EXPECT_EQ(refusal("voters", "\x1B[2J"), "found '\\x1B[2J'; allowed: 1, 3 or 5");
}

}  // namespace
}  // namespace rollcall::schema
