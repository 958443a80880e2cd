// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/token_traffic.hpp"

#include <sstream>

#include <gmock/gmock.h>

#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

class TokenTrafficTest : public testing::Test {
 protected:
  using Api = TokenTraffic::Api;
  using ByLabel = std::map<std::string, std::uint64_t>;

  static Token named(const std::string& name) {
    const auto tokens = parse_tokens("write " + seal::token_hash(name) + " " + name);
    return *tokens.value().begin()->second;
  }
  static Token team(std::size_t number) { return {.label = "team-" + std::to_string(number)}; }

  void send(const Token& token, int requests) {
    for (int i = 0; i < requests; ++i) traffic_.count_request(token, Api::rollcall);
  }
  /// One metric of the next scrape, 15 s after the last.
  ByLabel scrape(const std::string& metric = "requests_total") {
    now_ += std::chrono::seconds(15);
    const std::string prefix = "rollcall_token_" + metric + "{token=\"";
    std::istringstream lines(traffic_.scrape(now_));
    ByLabel values;
    for (std::string line; std::getline(lines, line);) {
      if (!line.starts_with(prefix)) continue;
      line.erase(0, prefix.size());
      values[line.substr(0, line.find('"'))] += std::stoull(line.substr(line.rfind(' ')));
    }
    return values;
  }

  TokenTraffic traffic_;
  TokenTraffic::Clock::time_point now_ = TokenTraffic::Clock::now();
};

TEST_F(TokenTrafficTest, NamesTheLastOfTenThousandTokensWhenItFloods) {
  for (std::size_t number = 0; number < 10'000; ++number) send(team(number), 1);
  const ByLabel before = scrape();
  ASSERT_FALSE(before.contains("team-9999"));

  send(team(9'999), 500);
  const ByLabel after = scrape();

  EXPECT_EQ(after.size(), TokenTraffic::labelled_max + 1);
  EXPECT_EQ(after.at("team-9999"), 500U);
  EXPECT_EQ(before.at("(other)"), 9'900U);
  EXPECT_EQ(after.at("(other)"), 9'900U);
}

TEST_F(TokenTrafficTest, NamesATokenThatOnlyHoardsStreamsAmongBusyOnes) {
  std::vector<TokenTraffic::Open> streams;
  streams.reserve(20);
  for (int i = 0; i < 20; ++i) streams.push_back(traffic_.open_stream(team(999), Api::consul));
  for (std::size_t number = 0; number < 200; ++number) send(team(number), 100);

  EXPECT_EQ(scrape("streams").at("team-999"), 20U);
  streams.resize(5);
  EXPECT_EQ(scrape("streams").at("team-999"), 5U);
}

TEST_F(TokenTrafficTest, KeepsItsSeriesWhileTokensAreAboutEquallyBusy) {
  for (std::size_t number = 0; number < 150; ++number) send(team(number), 10);
  const ByLabel first = scrape();

  for (std::size_t number = 0; number < 150; ++number) {
    send(team(number), first.contains(team(number).label) ? 10 : 15);
  }

  for (const auto& [label, count] : scrape()) {
    EXPECT_TRUE(first.contains(label));
    EXPECT_EQ(count, label == "(other)" ? 50U * 25 : 20U) << label;
  }
}

TEST_F(TokenTrafficTest, MakesRoomForNewNamesWhenOldOnesAreIdle) {
  for (std::size_t number = 0; number < TokenTraffic::tracked_max; ++number) send(team(number), 1);
  send(named("billing"), 7);
  EXPECT_EQ(scrape().at("(other)"), TokenTraffic::tracked_max - TokenTraffic::labelled_max + 7);
  scrape();

  send(named("billing"), 7);

  EXPECT_EQ(scrape().at("billing"), 7U);
}

TEST_F(TokenTrafficTest, GivesOddNamesSafeLabels) {
  EXPECT_EQ(named("").label, "#e3b0c442");
  EXPECT_EQ(named("(other)").label, "'(other)'");
  EXPECT_EQ(named("zoë \xFF\x1B").label, R"(zoë \xFF\x1B)");
  EXPECT_EQ(named(std::string(5'000, 'x')).label, std::string(60, 'x') + "…");
  EXPECT_EQ(named("is " + seal::new_token() + "!").label, "is rollcall_...!");
  EXPECT_EQ(named("rollcall_prometheus").label, "rollcall_prometheus");
}

}  // namespace
}  // namespace rollcall::agent
