// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/charts/axis.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

#include <gtest/gtest.h>

namespace rollcall::charts {
namespace {

TEST(AxisTest, HasRoundTicksThatHoldEveryValue) {
  const AxisScale linear(Scale::linear, 0, 13);
  EXPECT_EQ(linear.ticks().front(), 0);
  EXPECT_EQ(linear.ticks().back(), 15);
  EXPECT_EQ(linear.share(15), 1);

  const AxisScale logarithmic(Scale::logarithmic, 0.003, 40);
  EXPECT_TRUE(std::ranges::all_of(logarithmic.ticks(), [](double tick) {
    const double power = std::log10(tick);
    return std::abs(power - std::round(power)) < 1e-9;
  })) << "over four decades only powers of ten";
  EXPECT_GE(logarithmic.share(0.003), 0);
  EXPECT_FALSE(logarithmic.has_place(0));
}

TEST(AxisTest, CountsInWholeSteps) {
  const AxisScale flat(Scale::linear, 1000, 1000, 1);
  EXPECT_EQ(flat.ticks(), (std::vector<double>{1000, 1001}));
  EXPECT_EQ(tick_text(999.8), "1,000");
}

TEST(AxisTest, LiesWhereItsScaleSays) {
  const AxisScale logarithmic(Scale::logarithmic, 1, 100);

  EXPECT_NEAR(logarithmic.share(10), 0.5, 1e-9);
  EXPECT_EQ(logarithmic.share(1000), 1);
  EXPECT_EQ(tick_text(10'000), "10,000");
  EXPECT_EQ(tick_text(0.05), "0.05");
}

}  // namespace
}  // namespace rollcall::charts
