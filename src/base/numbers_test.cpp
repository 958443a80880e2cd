// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/numbers.hpp"

#include <cstdint>

#include <gtest/gtest.h>

namespace rollcall {
namespace {

TEST(Numbers, TheWholeTextMustBeOneNumberThatFits) {
  EXPECT_EQ(parse_number<std::uint16_t>("65535"), 65535);
  EXPECT_EQ(parse_number<int>("-ff", 16), -255);
  EXPECT_EQ(parse_number<double>("2.5e1"), 25.0);
  for (const char* const text : {"", "65536", "-1", "+1", " 1", "1 ", "1x", "0x1", "1.0"}) {
    EXPECT_FALSE(parse_number<std::uint16_t>(text)) << text;
  }
}

TEST(Numbers, TakingOneLeavesWhatFollowsIt) {
  std::string_view text = "12KiB";

  EXPECT_EQ(take_number<int>(text), 12);
  EXPECT_FALSE(take_number<int>(text));
  EXPECT_EQ(text, "KiB");
}

}  // namespace
}  // namespace rollcall
