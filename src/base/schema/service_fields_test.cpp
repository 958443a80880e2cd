// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/service_fields.hpp"

#include <gtest/gtest.h>

namespace rollcall {
namespace {

using namespace std::chrono_literals;

TEST(PortCheckTest, FindsAClosedPortSoonButBearsWithASilentOne) {
  const GroupCheck check = with_port_check({.name = "web", .port = 80}, PortCheck::tcp).check;

  EXPECT_EQ(check.type, CheckType::tcp);
  EXPECT_LE(check.misses * check.interval * 11 / 10, 2500ms) << "with the jitter";
  EXPECT_GE(check.misses * check.timeout, 12s);
  EXPECT_GT(check.misses, 1) << "one refusal may be a listener that is being replaced";
}

TEST(PortCheckTest, LeavesTheChecksAndTimesOfTheUserAlone) {
  for (const GroupCheck& given :
       {GroupCheck{.type = CheckType::tcp}, GroupCheck{.type = CheckType::http, .interval = 30s}}) {
    EXPECT_EQ(with_port_check({.name = "web", .port = 80, .check = given}, PortCheck::tcp).check,
              given);
  }
  EXPECT_EQ(with_port_check({.name = "web", .port = 80, .check = {.interval = 30s}}, PortCheck::tcp)
                .check,
            (GroupCheck{.type = CheckType::tcp, .interval = 30s}));
}

}  // namespace
}  // namespace rollcall
