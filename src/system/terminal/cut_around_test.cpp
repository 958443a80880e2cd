// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "system/terminal/screen_line.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::terminal {
namespace {

constexpr std::string_view pod_host = "gke-prod-europe-west3-default-pool-5f8a9c1d-x7k4";

TEST(CutAroundTest, KeepsBothEndsOfAName) {
  EXPECT_EQ(cut_around(pod_host, pod_host.size(), {}), pod_host);
  EXPECT_EQ(cut_around(pod_host, 21, {}), "gke-prod-e…a9c1d-x7k4");
  EXPECT_EQ(cut_around("münchen-süd", 7, {}), "mün…süd");
  EXPECT_EQ(cut_around(pod_host, 0, {}), "");
}

TEST(CutAroundTest, KeepsWhatSurroundsAPlace) {
  EXPECT_EQ(cut_around(pod_host, 21, {pod_host.find('3')}), "gke…e-west3-defau…7k4");
}

TEST(CutAroundTest, NeverTakesMoreColumnsThanItHas) {
  for (std::size_t columns = 0; columns <= pod_host.size(); ++columns) {
    for (std::size_t place = 0; place <= pod_host.size(); ++place) {
      EXPECT_LE(width(cut_around(pod_host, columns, {place, 20})), columns) << place;
    }
  }
}

}  // namespace
}  // namespace rollcall::terminal
