// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/charts/drawing.hpp"

#include <string>

#include <gtest/gtest.h>

#include "base/charts/markup_test.hpp"

namespace rollcall::charts {
namespace {

Plot times() {
  return {.id = "times",
          .title = "Times",
          .caption = "Caption.",
          .x = {"members", Scale::logarithmic},
          .y = {"seconds", Scale::logarithmic},
          .series = {{"swim & co", {{10, 2, 1, 3}, {1000, 4, 3, 9}}},
                     {"rollcall", {{10, 0, 0, 0}, {1000, 1, 1, 1}}},
                     {"model", {{10, 2, 2, 2}, {1000, 3, 3, 3}}, Mark::reference}}};
}

TEST(FaultOfTest, ObjectsToWhatIsNotWellFormed) {
  EXPECT_EQ(fault_of("<a><b c=\"1\"/>x &amp; y</a>"), "");
  EXPECT_NE(fault_of("<a><b></a>"), "");
  EXPECT_NE(fault_of("<a>1 & 2 or more</a>"), "");
  EXPECT_NE(fault_of("<a>"), "");
}

TEST(PlotTest, DrawsALineForEachSeriesAndABandWhereThereIsOne) {
  const std::string svg = to_svg(times());

  EXPECT_EQ(fault_of(svg), "");
  EXPECT_EQ(count_of(svg, "<polyline"), 3U);
  EXPECT_EQ(count_of(svg, "<polygon"), 1U);
  // Rollcall's first point is zero: a logarithmic axis has no place for it.
  EXPECT_EQ(count_of(svg, "<circle"), 3U);
  EXPECT_EQ(count_of(svg, "line c0"), 2U) << "rollcall's line and its name have the first colour";
}

TEST(PlotTest, SaysWhereASeriesHasNoPlaceOnALogarithmicAxis) {
  Plot plot = times();
  plot.series[1].points = {{10, 0, 0, 0}};

  EXPECT_NE(to_svg(plot).find(">rollcall: none<"), std::string::npos);
}

TEST(PlotTest, DrawsAPlotWithoutPoints) {
  const Plot plot{.id = "empty", .title = "Nothing", .series = {{"a", {}}, {"b", {}}}};

  EXPECT_EQ(fault_of(to_svg(plot)), "");
}

}  // namespace
}  // namespace rollcall::charts
