// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/token.hpp"

#include <gtest/gtest.h>

namespace rollcall::seal {
namespace {

TEST(TokenTest, IsTheSameOnlyAsItself) {
  const std::string token = new_token();
  const std::string_view beginning = std::string_view(token).substr(0, token.size() - 1);

  EXPECT_TRUE(is_same_token(token, std::string(token)));
  EXPECT_FALSE(is_same_token(token, new_token()));
  EXPECT_FALSE(is_same_token(beginning, token));
  EXPECT_FALSE(is_same_token(token, beginning));
}

}  // namespace
}  // namespace rollcall::seal
