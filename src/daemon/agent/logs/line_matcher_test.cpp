// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/line_matcher.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/prng.hpp"

namespace rollcall::agent {
namespace {

using Kind = LinePattern::Kind;

TEST(LiteralTest, FindsWhatStringFindsAtEveryPlace) {
  Prng prng(1);
  for (int round = 0; round < 5'000; ++round) {
    const auto random_text = [&prng](std::size_t length) {
      std::string text;
      while (text.size() < length) text += "ab\n"[prng.below(3)];
      return text;
    };
    const std::string text = random_text(prng.below(200));
    const std::string wanted = random_text(1 + prng.below(9));
    const std::size_t from = prng.below(text.size() + 1);
    ASSERT_EQ(Literal(wanted).find(text, from), text.find(wanted, from)) << text << "|" << wanted;
  }
}

TEST(LiteralTest, CountsLetters) {
  std::string text;
  for (std::size_t i = 0; i < 10'000; ++i) {
    text += i % 3 == 0 ? 'a' : 'b';
    ASSERT_EQ(count_letter(text, 'a'), i / 3 + 1);
  }
  EXPECT_EQ(count_letter(std::string(100'000, 'a'), 'a'), 100'000U);
}

std::string matching_lines(const LinePattern& pattern, std::string_view text) {
  const auto matcher = LineMatcher::create(pattern);
  if (!matcher) return matcher.error();
  std::string found;
  for (std::size_t at = 0; (at = matcher->find(text, at)) != std::string_view::npos;) {
    const std::size_t begin = at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
    const std::size_t end = std::min(text.find('\n', at), text.size());
    found.append(text.substr(begin, end - begin)).append("|");
    at = end + 1;
  }
  return found;
}

TEST(LineMatcherTest, FindsEachLineOnce) {
  constexpr std::string_view text = "one\ntwo two\n\nthree.\nTWO";
  EXPECT_EQ(matching_lines({"two"}, text), "two two|");
  EXPECT_EQ(matching_lines({.text = "two", .ignores_case = true}, text), "two two|TWO|");
  EXPECT_EQ(matching_lines({"e.$"}, text), "three.|");
  EXPECT_EQ(matching_lines({"e.", Kind::literal}, text), "three.|");
  EXPECT_EQ(matching_lines({"^$"}, text), "|");
  EXPECT_EQ(matching_lines({""}, text), "one|two two||three.|TWO|");
  EXPECT_EQ(matching_lines({"", Kind::literal}, "a\nb\n"), "a|b|");
  EXPECT_EQ(matching_lines({"^t|^o"}, text), "one|two two|three.|");
  EXPECT_EQ(matching_lines({"one|three|TWO"}, text), "one|three.|TWO|");
}

TEST(LineMatcherTest, MatchesNothingAcrossLines) {
  EXPECT_EQ(matching_lines({"a[^x]b"}, "a\nb\na b"), "a b|");
  EXPECT_EQ(matching_lines({"a\\s+b"}, "a\nb\na b"), "a b|");
  EXPECT_EQ(matching_lines({"a\nb", Kind::literal}, "a\nb"), "a line has no line break in it");
}

TEST(LineMatcherTest, SaysWhatIsWrongWithAnExpression) {
  EXPECT_EQ(matching_lines({"a(b"}, ""), "missing ): a(b");
  EXPECT_EQ(matching_lines({"(x{1000}){1000}"}, ""), "invalid repetition size: {1000}");
  for (const char* text : {"\\Aerror", "\\d\\z"}) {
    EXPECT_EQ(matching_lines({text}, "error"),
              "a line begins at ^ and ends at $, not at \\A and \\z");
  }
  EXPECT_EQ(matching_lines({"\\\\A."}, "\\Ab"), "\\Ab|");
}

}  // namespace
}  // namespace rollcall::agent
