// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/clock_steps.hpp"

#include <gtest/gtest.h>

namespace rollcall::io {
namespace {

using namespace std::chrono_literals;

TEST(ClockStepsTest, TellHowFarTheClockWasSet) {
  ClockSteps steps;
  const ClockSteps::Wall::time_point started;
  EXPECT_EQ(steps.take(started, 5s), 0s);
  EXPECT_EQ(steps.take(started + 10s, 15s), 0s);
  EXPECT_EQ(steps.take(started + 10s + 24h * 365, 15s), 24h * 365);
  EXPECT_EQ(steps.take(started + 11s + 24h * 365, 16s), 0s);
  EXPECT_EQ(steps.take(started + 12s, 17s), -24h * 365);
}

TEST(ClockStepsTest, AddUpWhatIsAdjustedSlowly) {
  ClockSteps steps;
  const ClockSteps::Wall::time_point started;
  steps.take(started, 0s);
  EXPECT_EQ(steps.take(started + 10s + 600ms, 10s), 0s);
  EXPECT_EQ(steps.take(started + 20s + 1200ms, 20s), 1200ms);
}

}  // namespace
}  // namespace rollcall::io
