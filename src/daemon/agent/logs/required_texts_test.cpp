// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/required_texts.hpp"

#include <algorithm>
#include <array>

#include <gmock/gmock.h>
#include <re2/re2.h>

#include "base/prng.hpp"

namespace rollcall::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(RequiredTextsTest, AreTheLongestOfEachBranch) {
  EXPECT_THAT(required_texts("ERROR.*timeout"), ElementsAre("timeout"));
  EXPECT_THAT(required_texts("^a+bcd*e$"), ElementsAre("bc"));
  EXPECT_THAT(required_texts(R"(took \d+\.5ms)"), ElementsAre("took "));
  EXPECT_THAT(required_texts("(x|y)ab[^]z]c{2}de"), ElementsAre("ab"));
  EXPECT_THAT(required_texts("one|two+"), ElementsAre("one", "two"));
}

TEST(RequiredTextsTest, AreUnknownWhereAnyMayBeMissing) {
  for (const char* const expression :
       {"", "a*", "(abc)", "abc|.", "(?i)abc", R"(\x41bc)", R"(\Qa.c\E)", "é?", "[[:alpha:]]"}) {
    EXPECT_THAT(required_texts(expression), IsEmpty()) << expression;
  }
}

/// Whatever an expression is made of, a text that it matches has one of those that it requires.
TEST(RequiredTextsTest, StandInEveryMatch) {
  constexpr auto pieces = std::to_array<std::string_view>(
      {"a",   "b",   "ab",    "(", ")", "|", "*", "+",   "?",  ".",    "[a",  "]",   "^",
       "\\b", "\\.", "{1,2}", "{", "}", "$", "é", "[b]", "(?", "[^]]", "\\d", "{0}", "-"});
  Prng prng(7);
  const auto random_text = [&prng](std::string_view letters, std::size_t length) {
    std::string text;
    while (text.size() < length) text += letters[prng.below(letters.size())];
    return text;
  };
  int matches = 0;
  for (int round = 0; round < 20'000; ++round) {
    std::string expression;
    for (std::size_t i = 1 + prng.below(6); i > 0; --i) {
      expression += pieces.at(prng.below(pieces.size()));
    }
    const auto required = required_texts(expression);
    const re2::RE2 compiled(expression, re2::RE2::Quiet);
    if (required.empty() || !compiled.ok()) continue;
    for (int i = 0; i < 10; ++i) {
      const std::string text = random_text("aabb.1-]", 6);
      if (!re2::RE2::PartialMatch(text, compiled)) continue;
      ++matches;
      const bool has_one = std::ranges::any_of(
          required, [&text](const std::string& one) { return text.contains(one); });
      ASSERT_TRUE(has_one) << expression << " matches " << text;
    }
  }
  EXPECT_GT(matches, 1000);
}

}  // namespace
}  // namespace rollcall::agent
