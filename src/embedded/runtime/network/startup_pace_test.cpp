// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/startup_pace.hpp"

#include <gtest/gtest.h>

namespace rollcall::runtime {
namespace {

using namespace std::chrono_literals;

TEST(StartupPaceTest, BacksOffWithTheAgeUntilItReachesTheInterval) {
  const GroupCheck check{.type = CheckType::tcp, .interval = 5s};

  EXPECT_EQ(startup_pause(check, 0s, 1), 25ms);
  EXPECT_EQ(startup_pause(check, 2s, 1), 500ms);
  EXPECT_EQ(startup_pause(check, 1h, 1), 5s);
}

TEST(StartupPaceTest, IsSlowerForCommandsAndAmongManyChecks) {
  EXPECT_EQ(startup_pause({.type = CheckType::command}, 0s, 1), 250ms);
  EXPECT_EQ(startup_pause({.type = CheckType::http}, 0s, 1200), 1200ms);
}

}  // namespace
}  // namespace rollcall::runtime
