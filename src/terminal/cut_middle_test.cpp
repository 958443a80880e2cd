// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "terminal/screen_line.hpp"

namespace rollcall::cli {
namespace {

TEST(CutMiddleTest, KeepsBothEndsOfAName) {
  constexpr std::string_view name = "gke-prod-europe-west3-default-pool-5f8a9c1d-x7k4";

  EXPECT_EQ(cut_middle(name, name.size()), name);
  EXPECT_EQ(cut_middle(name, 21), "gke-prod-e…a9c1d-x7k4");
  EXPECT_EQ(cut_middle("münchen-süd", 7), "mün…süd");
  EXPECT_EQ(cut_middle(name, 0), "");
}

}  // namespace
}  // namespace rollcall::cli
