// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/token_log.hpp"

#include <vector>

#include <gmock/gmock.h>

#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

class TokenLogTest : public testing::Test {
 protected:
  /// The secret of each is its name.
  static Tokens teams(int count) {
    std::string text;
    for (int i = 0; i < count; ++i) {
      const std::string name = "team-" + std::to_string(i);
      text.append("write ").append(seal::token_hash(name)).append(" ").append(name).append("\n");
    }
    return parse_tokens(text).value();
  }
  void refuse(const std::string& secret, Instant now, const std::string& path = "/v1/members") {
    log_.on_response({.method = "GET",
                      .raw_path = path,
                      .headers = {{"Authorization", "Bearer " + secret}},
                      .peer = "10.0.0.7:51234"},
                     *unknown_token(), http::error_response({401, "token-unknown", ""}), now);
  }

  std::vector<std::string> lines_;
  TokenLog log_{std::make_shared<LogQueue>(
      [this](const LogLine& line) { lines_.push_back(fields_text(line.fields)); },
      [](const std::function<void()>& work) { work(); })};
};

TEST_F(TokenLogTest, LimitsTheWarningsOfEachTokenAndCountsTheRest) {
  log_.on_tokens(teams(1));
  log_.on_tokens({});
  lines_.clear();

  for (int i = 0; i < 1'000; ++i) refuse("guess-" + std::to_string(i), Instant{});
  refuse("team-0", Instant{});
  refuse("guess", Instant{} + std::chrono::seconds(10));

  ASSERT_EQ(lines_.size(), 7U);
  EXPECT_THAT(lines_.at(5), testing::StartsWith("token=team-0 "));
  EXPECT_THAT(lines_.at(6), testing::EndsWith(" omitted=995"));
}

TEST_F(TokenLogTest, StaysShortWhenThousandsOfTokensAreRemoved) {
  log_.on_tokens(teams(2'000));
  log_.on_tokens({});
  for (int i = 0; i < 2'000; ++i) refuse("team-" + std::to_string(i), Instant{});

  ASSERT_EQ(lines_.size(), 101U);
  EXPECT_THAT(lines_.front(), testing::EndsWith(" and 1980 others\" tokens=0"));
}

TEST_F(TokenLogTest, HidesTokensInThePath) {
  refuse("0b1e5c0d-4f2a", Instant{}, "/v1/acl/info/0b1e5c0d-4f2a");
  refuse("guess", Instant{}, "/v1/acl/info/" + seal::new_token());

  EXPECT_THAT(lines_, testing::ElementsAre(testing::EndsWith("/info/...\""),
                                           testing::EndsWith("/info/rollcall_...\"")));
}

TEST_F(TokenLogTest, HidesTheIdOfAWitnessOffer) {
  refuse("guess", Instant{}, "/v1/witnesses/3jpxijjpabeeeagcfizf2uuav");
  refuse("guess", Instant{}, "/v1/witnesses/3jpxijjpabeeeagcfizf2uuav/pipe");

  EXPECT_THAT(lines_, testing::AllOf(testing::SizeIs(2),
                                     testing::Each(testing::EndsWith("/v1/witnesses/...\""))));
}

}  // namespace
}  // namespace rollcall::agent
