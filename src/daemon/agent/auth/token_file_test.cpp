// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/token_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

TEST(TokenFile, ReadsTheLinesThatItWrites) {
  for (const char* const rights :
       {"read", "operate", "read:billing", "write:billing,orders/,redbeat::+read:postgres,redis",
        "write:ann%40,a%2Cb%20+read:%2Bread:%25"}) {
    const std::string line = rights + (" " + seal::token_hash("abc")) + " billing team";
    const auto tokens = parse_tokens(line + " \r\n");
    ASSERT_TRUE(tokens.has_value()) << tokens.error();
    EXPECT_EQ(token_line(*tokens->begin()->second), line);
  }
}

TEST(TokenFile, DecodesAPrefixOnceAndAfterSplitting) {
  const auto tokens = parse_tokens("write:a%2Cb,%252F,x%2Bread:y " + seal::token_hash("abc"));

  ASSERT_TRUE(tokens.has_value()) << tokens.error();
  const NameScope& scope = tokens->begin()->second->scope;
  EXPECT_THAT(scope.writable, testing::ElementsAre("a,b", "%2F", "x+read:y"));
  EXPECT_THAT(scope.readable, testing::IsEmpty());
}

TEST(TokenFile, NeverReadsAMistypedLimitAsNoLimit) {
  for (const char* const rights :
       {"write:", "write:,", "write:billing,", "write:*", "write:billing*", "write:+read:db",
        "write:billing+read:", "read:db+read:billing", "operate:billing", "write: billing",
        "write billing", "write:%", "write:a%2", "write:%00", "write:%E6", "write:a+b"}) {
    const auto tokens = parse_tokens(rights + (" " + seal::token_hash("abc")));
    ASSERT_FALSE(tokens.has_value()) << rights;
    EXPECT_THAT(tokens.error(), testing::StartsWith("line 1: "));
  }
}

TEST(NameScope, CoversNoNameOfRollcallItself) {
  const NameScope scope{.writable = {"a", "c", "r"}};
  EXPECT_TRUE(scope.may_change(NameKind::group, "autoscaler"));
  EXPECT_FALSE(scope.may_change(NameKind::group, "auto"));
  EXPECT_FALSE(scope.may_change(NameKind::group, "cluster"));
  EXPECT_FALSE(scope.may_change(NameKind::group, "rollcall-restart"));
  EXPECT_FALSE(scope.may_change(NameKind::query, "rollcall-logs"));
  EXPECT_FALSE(scope.may_change(NameKind::service, "rollcall.member"));
}

TEST(NameScope, IncludesOnlyNarrowerScopes) {
  const NameScope scope{.writable = {"billing"}, .readable = {"postgres"}};
  EXPECT_TRUE(NameScope().includes(scope));
  EXPECT_TRUE(scope.includes({.writable = {"billing-eu"}, .readable = {"billing", "postgres"}}));
  EXPECT_FALSE(scope.includes({}));
  EXPECT_FALSE(scope.includes({.writable = {"postgres"}}));
  EXPECT_FALSE(scope.includes({.readable = {"bill"}}));
}

}  // namespace
}  // namespace rollcall::agent
