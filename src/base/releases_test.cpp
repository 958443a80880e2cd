// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/releases.hpp"

#include <gtest/gtest.h>

#include "base/version.hpp"

namespace rollcall {
namespace {

TEST(ReleasesTest, ComparesNumbersAndNotText) {
  for (const char* old : {"0.1.0", "0.2.0", "0.3.0", "0.3.12"}) {
    EXPECT_TRUE(is_before_previous_release(old)) << old;
  }
  for (const char* other : {"0.4.0", "0.4.1", "0.10.0", "1.0.0", "", "0.", "next"}) {
    EXPECT_FALSE(is_before_previous_release(other)) << other;
  }
}

/// It fails when the version is raised and previous_release is not.
TEST(ReleasesTest, ThePreviousReleaseIsOneStepBack) {
  const int minor = std::stoi(std::string(version().substr(2)));
  EXPECT_EQ(previous_release, "0." + std::to_string(minor - 1) + ".0");
}

}  // namespace
}  // namespace rollcall
