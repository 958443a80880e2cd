// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/event_log.hpp"

#include "embedded/runtime/test_support.hpp"

namespace rollcall::runtime {
namespace {

std::vector<NewEvent> events(std::size_t count) {
  return std::vector<NewEvent>(count);
}

std::vector<std::uint64_t> indexes(const EventBatch& batch) {
  std::vector<std::uint64_t> all;
  all.reserve(batch.events.size());
  for (const auto& event : batch.events) all.push_back(event->index);
  return all;
}

TEST(EventLogTest, AnIndexFromBeforeItsStartHasAGap) {
  EventLog log(100, WallTime(std::chrono::milliseconds(1)));
  log.append(events(12));

  EXPECT_TRUE(log.since(9, 100).gap);
  EXPECT_EQ(indexes(log.since(9, 2)), (std::vector<std::uint64_t>{1001, 1002}));
  EXPECT_FALSE(log.since(0, 100).gap);
  EXPECT_FALSE(log.since(1000, 100).gap);
  EXPECT_EQ(log.since(0, 100).events.size(), 12U);
}

TEST(EventLogTest, NumbersFromItsStartWithoutAGap) {
  EventLog log(10, WallTime());
  EXPECT_EQ(log.newest(), 0U);

  log.append(events(2));
  log.append(events(1));

  EXPECT_EQ(log.newest(), 3U);
  EXPECT_EQ(indexes(log.since(0, 100)), (std::vector<std::uint64_t>{1, 2, 3}));
  EXPECT_EQ(indexes(log.since(2, 100)), (std::vector<std::uint64_t>{3}));
  EXPECT_TRUE(log.since(3, 100).events.empty());
  EXPECT_TRUE(log.since(99, 100).events.empty());
}

TEST(EventLogTest, ReadersShareAnEventWhileOneHoldsIt) {
  EventLog log(100, WallTime());
  log.append(events(100));

  const EventBatch held = log.since(90, 100);

  EXPECT_EQ(log.since(90, 100).events, held.events);
  EXPECT_EQ(indexes(log.since(90 - 64, 1)), (std::vector<std::uint64_t>{27}));
}

TEST(EventLogTest, GivesNoMoreThanAskedFor) {
  EventLog log(10, WallTime());
  log.append(events(5));

  EXPECT_EQ(indexes(log.since(1, 2)), (std::vector<std::uint64_t>{2, 3}));
}

TEST(EventLogTest, SaysWhenSomeWereForgotten) {
  EventLog log(3, WallTime());
  log.append(events(5));

  EXPECT_TRUE(log.since(0, 100).gap);
  EXPECT_EQ(indexes(log.since(0, 100)), (std::vector<std::uint64_t>{3, 4, 5}));
  EXPECT_TRUE(log.since(1, 100).gap);
  EXPECT_FALSE(log.since(2, 100).gap);
}

TEST(EventLogTest, WakesForAsLongAsTheSubscriptionLives) {
  EventLog log(10, WallTime());
  int wakes = 0;
  {
    const Subscription subscription = log.on_append([&wakes] { ++wakes; });
    log.append(events(1));
    log.append(events(3));
    log.append({});
  }
  log.append(events(1));

  EXPECT_EQ(wakes, 2);
}

TEST(EventLogTest, AWakerMayEndItselfAndAskForMore) {
  EventLog log(10, WallTime());
  Subscription subscription;
  std::vector<std::uint64_t> seen;
  subscription = log.on_append([&] {
    seen = indexes(log.since(0, 100));
    subscription = {};
  });

  log.append(events(1));
  log.append(events(1));

  EXPECT_EQ(seen, (std::vector<std::uint64_t>{1}));
}

TEST(EventLogMemory, LargeEventsAreForgottenSooner) {
  EventLog log(4096, WallTime());
  const NewEvent large{.event = {.member = {.tags = {{"routes", std::string(60'000, 'x')}}}}};
  for (int i = 0; i < 300; ++i) log.append({large});
  const EventBatch batch = log.since(0, 4096);
  EXPECT_TRUE(batch.gap);
  EXPECT_LE(batch.events.size() * 60'000, EventLog::bytes_min);
  EXPECT_GE(batch.events.size(), 90U);
}

}  // namespace
}  // namespace rollcall::runtime
