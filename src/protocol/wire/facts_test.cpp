// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/wire/facts.hpp"

#include <string>

#include <gtest/gtest.h>

namespace rollcall::wire {
namespace {

Facts told(std::uint64_t since, std::uint64_t upto, Bytes list) {
  return {.owner = {1, 2}, .topic = 3, .since = since, .upto = upto, .list = list};
}

TEST(FactsTest, AreReadAsTheyWereWritten) {
  const std::string large(fact_value_bytes_max, 'v');
  ByteVector list;
  append_fact({4, "empty", ""}, list);
  append_fact({6, "gone", std::nullopt}, list);
  append_fact({5, "large", large}, list);

  FactReader in(list);
  EXPECT_EQ(in.next(), (Fact{4, "empty", ""}));
  EXPECT_EQ(in.next(), (Fact{6, "gone", std::nullopt}));
  EXPECT_EQ(in.next(), (Fact{5, "large", large}));
  EXPECT_TRUE(in.at_end());
}

TEST(FactsTest, AreRefusedWhereTheyContradictWhatIsSaidOfThem) {
  ByteVector list;
  append_fact({4, "a", "x"}, list);
  append_fact({5, "b", std::nullopt}, list);

  EXPECT_TRUE(are_valid(told(3, 5, list)));
  EXPECT_FALSE(are_valid(told(4, 5, list))) << "a change of before";
  EXPECT_FALSE(are_valid(told(3, 4, list))) << "a change of after";
  EXPECT_FALSE(are_valid(told(0, 5, list))) << "where all is told, nothing is taken back";
  EXPECT_TRUE(are_valid(told(5, 5, {}))) << "only that there is this version";
  EXPECT_FALSE(are_valid(told(6, 5, {})));
  EXPECT_FALSE(are_valid(told(0, 0, {})));
}

TEST(FactsTest, AreRefusedOutOfOrderOrTwice) {
  for (const std::string second : {"a", "b"}) {
    ByteVector list;
    append_fact({1, "b", "x"}, list);
    append_fact({2, second, "y"}, list);
    EXPECT_FALSE(are_valid(told(0, 2, list))) << second;
  }
}

TEST(FactsTest, AreRefusedWhereverTheyAreCut) {
  ByteVector list;
  append_fact({1, "key", "value"}, list);

  for (std::size_t size = 1; size < list.size(); ++size) {
    EXPECT_FALSE(are_valid(told(0, 1, Bytes(list).first(size)))) << size;
  }
}

TEST(FactsTest, AreRefusedAboveTheLimitOfOneMember) {
  const std::string quarter(facts_bytes_max / 4, 'v');
  ByteVector list;
  append_fact({1, "a", quarter}, list);
  append_fact({2, "b", quarter}, list);
  append_fact({3, "c", quarter}, list);
  EXPECT_TRUE(are_valid(told(0, 3, list)));

  append_fact({4, "d", quarter}, list);
  EXPECT_FALSE(are_valid(told(0, 4, list)));
}

}  // namespace
}  // namespace rollcall::wire
