// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/phrases.hpp"

#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"

namespace rollcall {
namespace {

TEST(Joined, PutsTheSeparatorOnlyBetweenItems) {
  using Words = std::vector<std::string>;
  EXPECT_EQ(joined(Words{}), "");
  EXPECT_EQ(joined(Words{"a"_host}), "a"_host);
  EXPECT_EQ(joined(Words{"a"_host, "b"_host}), "<a>, <b>"_named);
  EXPECT_EQ(joined(Words{"", "", "x"}, "|"), "||x");
}

TEST(Joined, TakesTheTextOfAnItemFromAFunctionOrAMember) {
  const std::map<std::string, int> ports{{"dns", 53}, {"http", 80}};
  EXPECT_EQ(joined(ports, " ", &decltype(ports)::value_type::first), "dns http");
  EXPECT_EQ(joined(ports, " or ", [](const auto& port) { return std::to_string(port.second); }),
            "53 or 80");
}

TEST(Counted, UsesTheSingularOnlyForOne) {
  EXPECT_EQ(counted(0, "member"), "0 members");
  EXPECT_EQ(counted(1, "member"), "1 member");
  EXPECT_EQ(counted(1U, "entry", "entries"), "1 entry");
  EXPECT_EQ(counted(21U, "entry", "entries"), "21 entries");
}

}  // namespace
}  // namespace rollcall
