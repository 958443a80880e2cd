// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/gain_pace.hpp"

#include <gtest/gtest.h>

namespace rollcall::election {
namespace {

using namespace std::chrono_literals;

TEST(GainPaceTest, ASmallGroupGivesAllGainsUntilTheProgramHasBeenSlow) {
  GainPace pace(8, 30s);
  const Instant start(24h);

  EXPECT_EQ(pace.take(4, start), 4U);
  EXPECT_EQ(pace.take(4, start + 1s), 4U);
  EXPECT_EQ(pace.take(0, start + 1min), 0U);
  EXPECT_EQ(pace.take(8, start + 2min), 1U);
}

TEST(GainPaceTest, OneQuickLoadAmongSlowOnesDoesNotRaiseThePace) {
  GainPace pace(1024, 30s);
  const Instant start(24h);

  EXPECT_EQ(pace.take(1024, start), 1U);
  EXPECT_EQ(pace.take(1023, start + 20s), 1U);
  EXPECT_EQ(pace.take(1022, start + 21s), 1U);
}

}  // namespace
}  // namespace rollcall::election
