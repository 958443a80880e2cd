// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "consensus/replica/fetch_pace.hpp"

#include <gtest/gtest.h>

namespace rollcall::consensus {
namespace {

using namespace std::chrono_literals;

TEST(FetchPaceTest, BeginsSoonerInALargeClusterButNeverForAMemberInUse) {
  const Instant now(1h);
  for (const auto& [members, burst] :
       {std::pair(5U, 10U), std::pair(100U, 10U), std::pair(1000U, 1U)}) {
    FetchPace pace;
    pace.on_entries(burst, members, now);
    EXPECT_FALSE(pace.wants_batches(now));
    pace.on_entries(1, members, now);
    EXPECT_TRUE(pace.wants_batches(now));
    pace.on_entries(1'000'000, members, now);
    EXPECT_FALSE(pace.wants_batches(now + 20s));
    pace.attend(now);
    EXPECT_FALSE(pace.wants_batches(now));
  }
}

}  // namespace
}  // namespace rollcall::consensus
