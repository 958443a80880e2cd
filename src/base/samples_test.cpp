// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/samples.hpp"

#include <set>
#include <string>

#include <gtest/gtest.h>

#include "base/text.hpp"

namespace rollcall::sample {
namespace {

TEST(Samples, AreValidAndDistinct) {
  std::set<std::string> seen;
  for (std::size_t number = 0; number < 1000; ++number) {
    for (const std::string& name : {host_name(number), client_id(number)}) {
      EXPECT_TRUE(is_valid_name(name)) << name;
      EXPECT_TRUE(seen.insert(name).second) << name;
    }
  }
  EXPECT_EQ(labels("web1").size(), 30U);
}

TEST(Samples, TheFirstTenHostsAreSorted) {
  for (std::size_t number = 1; number < 10; ++number) {
    EXPECT_LT(host_name(number - 1), host_name(number));
  }
}

TEST(Samples, ReachTheLimitOfAName) {
  EXPECT_TRUE(is_valid_name(host_name_of_size(1, 128)));
  EXPECT_FALSE(is_valid_name(host_name_of_size(1, 129)));
}

}  // namespace
}  // namespace rollcall::sample
