// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/text.hpp"

#include <array>

#include <gtest/gtest.h>

#include "base/phrases.hpp"
#include "base/split.hpp"

namespace rollcall::terminal {
namespace {

using namespace std::chrono_literals;

TEST(CliText, CountsColumnsNotBytes) {
  EXPECT_EQ(width(""), 0U);
  EXPECT_EQ(width("caf\xC3\xA9"), 4U);
}

TEST(CliText, ReadsTheTimesThatAgentsWrite) {
  const auto whole = parse_time("2025-01-31T12:00:00Z");
  const auto fine = parse_time("2025-01-31T12:00:00.250Z");

  ASSERT_TRUE(whole && fine);
  EXPECT_EQ(whole->time_since_epoch(), 1'738'324'800s);
  EXPECT_EQ(*fine - *whole, 250ms);
  for (const char* wrong : {"", "yesterday", "2025-01-31T12:00:00", "2025-01-31T12:00:99Z"}) {
    EXPECT_FALSE(parse_time(wrong).has_value()) << wrong;
  }
}

TEST(CliText, RoundsAgesToWhatMatters) {
  struct Case {
    std::chrono::system_clock::duration age;
    std::string text;
  };
  const std::array cases{Case{-5s, "0.0s"},   Case{449ms, "0.4s"},   Case{12s, "12s"},
                         Case{185s, "3m05s"}, Case{130min, "2h10m"}, Case{100h, "4d"}};
  for (const Case& expected : cases) EXPECT_EQ(age_text(expected.age), expected.text);
}

TEST(CliText, IsSplitAtEverySeparator) {
  using Parts = std::vector<std::string>;
  EXPECT_EQ(split_at("", ','), Parts{""});
  EXPECT_EQ(split_at(",a,,bc,", ','), (Parts{"", "a", "", "bc", ""}));
}

TEST(CliText, NamesOnlyTheFirstFew) {
  EXPECT_EQ(first_few(split_at("a b c d e", ' ')), "a, b, c, d, e");
  EXPECT_EQ(first_few(split_at("a b c d e f g", ' ')), "a, b, c, d, e and 2 others");
}

}  // namespace
}  // namespace rollcall::terminal
