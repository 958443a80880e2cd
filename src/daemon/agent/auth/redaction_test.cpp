// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/redaction.hpp"

#include <gtest/gtest.h>

namespace rollcall::agent {
namespace {

TEST(RedactionTest, LeavesTheHostOfAHook) {
  EXPECT_EQ(redacted_action("https://hooks.slack.com/services/T0/B0/secret"),
            "https://hooks.slack.com/...");
  EXPECT_EQ(redacted_action("http://ops:secret@[fd00::7]:8080/page?token=secret"),
            "http://[fd00::7]:8080/...");
  EXPECT_EQ(redacted_action("http://pager.internal?token=secret"), "http://pager.internal?...");
  EXPECT_EQ(redacted_action("http://pager.internal/"), "http://pager.internal/");
}

TEST(RedactionTest, LeavesTheProgramOfACommand) {
  EXPECT_EQ(redacted_action("curl -u ops:secret https://pager.internal/"), "curl ...");
  EXPECT_EQ(redacted_action("PGPASSWORD=secret psql"), "PGPASSWORD=...");
  EXPECT_EQ(redacted_action("/usr/local/bin/reload"), "/usr/local/bin/reload");
}

TEST(RedactionTest, LeavesThePathOfACheck) {
  EXPECT_EQ(redacted_target("http://ops:secret@10.0.0.7/up?token=secret"),
            "http://10.0.0.7/up?...");
  EXPECT_EQ(redacted_target("https://10.0.0.7/@team/up"), "https://10.0.0.7/@team/up");
  EXPECT_EQ(redacted_target("10.0.0.7:5432"), "10.0.0.7:5432");
}

}  // namespace
}  // namespace rollcall::agent
