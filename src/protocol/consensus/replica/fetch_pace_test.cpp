// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/fetch_pace.hpp"

#include <string>

#include <gtest/gtest.h>

namespace rollcall::consensus {
namespace {

using namespace std::chrono_literals;

TEST(FetchPaceTest, BeginsSoonerInALargeClusterButNeverForAReaderOfAllGroups) {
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
    pace.attend(Topic::all, now);
    EXPECT_FALSE(pace.wants_batches(now));
  }
}

TEST(FetchPaceTest, MakesOnlyTheReadersOfANewGroupWait) {
  const Instant now(1h);
  FetchPace pace;
  pace.attend(topic_of("nightly-backup"), now);
  EXPECT_EQ(pace.on_paced_fetch(now), std::vector{topic_of("nightly-backup")});

  EXPECT_FALSE(pace.attend(topic_of("nightly-backup"), now));
  EXPECT_TRUE(pace.attend(topic_of("orders/17"), now));

  EXPECT_TRUE(pace.is_catching_up(topic_of("orders/17")));
  EXPECT_FALSE(pace.is_catching_up(topic_of("nightly-backup")));
}

TEST(FetchPaceTest, TakesAllWritesOnlyWhileItUsesTooManyGroups) {
  Instant now(1h);
  FetchPace pace;
  for (std::size_t lock = 0; lock <= topics_max; ++lock) {
    pace.on_entries(100, 5, now);
    EXPECT_TRUE(pace.wants_batches(now));
    pace.attend(topic_of("orders/" + std::to_string(lock)), now);
  }
  EXPECT_FALSE(pace.wants_batches(now));

  pace.on_entries(100, 5, now += 15s);
  pace.attend(topic_of("nightly-backup"), now);

  EXPECT_TRUE(pace.wants_batches(now));
  EXPECT_EQ(pace.on_paced_fetch(now).size(), 1U);
}

}  // namespace
}  // namespace rollcall::consensus
