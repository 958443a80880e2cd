// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/events/user_events.hpp"

#include <gmock/gmock.h>

namespace rollcall::member {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const WallTime start_time{std::chrono::days(20'000)};

std::vector<std::string> names(const std::vector<UserEvent>& events) {
  std::vector<std::string> list;
  list.reserve(events.size());
  for (const UserEvent& one : events) list.push_back(one.name + (one.is_replayed ? " (old)" : ""));
  return list;
}

TEST(UserEventsTest, ComeOnceAndInOrder) {
  UserEvents sender(1, start_time);
  UserEvents reader(1, start_time);
  const auto send = [&](const char* name) {
    EXPECT_TRUE(sender.send({.name = name, .payload = "x", .time = start_time + 1s}, Instant{}));
  };
  const auto hear = [&] { return names(reader.hear("a", sender.facts(), start_time + 2s, false)); };
  send("z");
  send("a");
  EXPECT_THAT(hear(), ElementsAre("z", "a"));
  EXPECT_THAT(hear(), IsEmpty());
  send("b");
  EXPECT_THAT(hear(), ElementsAre("b"));
}

TEST(UserEventsTest, OfALaterProcessAreNew) {
  UserEvents reader(1, start_time);
  for (const auto& [boot, start] : {std::pair(5, start_time), {6, start_time - 1h}}) {
    UserEvents sender(static_cast<std::uint64_t>(boot), start);
    EXPECT_TRUE(sender.send({.name = "up", .time = start_time + 1s}, Instant{}));
    EXPECT_THAT(names(reader.hear("a", sender.facts(), start_time, false)), ElementsAre("up"))
        << "whatever its clock says";
  }
}

TEST(UserEventsTest, OfANewDiskAndAWrongClockAreHeard) {
  UserEvents reader(1, start_time);
  UserEvents before(7, start_time);
  EXPECT_TRUE(before.send({.name = "a", .time = start_time + 1s}, Instant{}));
  EXPECT_THAT(names(reader.hear("a", before.facts(), start_time + 1s, false)), ElementsAre("a"));
  UserEvents after(1, start_time + 1s);
  EXPECT_TRUE(after.send({.name = "b", .time = start_time - 1h}, Instant{}));
  EXPECT_THAT(names(reader.hear("a", after.facts(), start_time + 2s, false)), ElementsAre("b"));
}

TEST(UserEventsTest, KeepTheirSenderForAMoment) {
  UserEvents sender(1, start_time);
  EXPECT_EQ(sender.rest(Instant{}), Duration::zero());
  EXPECT_TRUE(sender.send({.name = "a", .time = start_time}, Instant{}));
  EXPECT_EQ(sender.rest(Instant{} + 400ms), Duration(600ms));
  EXPECT_EQ(sender.rest(Instant{} + 2s), Duration::zero());
}

TEST(UserEventsTest, ToldToANewcomerAreMarkedAndNotTooOld) {
  UserEvents sender(1, start_time);
  EXPECT_TRUE(sender.send({.name = "old", .time = start_time}, Instant{}));
  EXPECT_TRUE(sender.send({.name = "late", .time = start_time + 20min}, Instant{}));
  UserEvents newcomer(1, start_time + 21min);
  EXPECT_THAT(names(newcomer.hear("a", sender.facts(), start_time + 21min, true)),
              ElementsAre("late (old)"));
}

TEST(UserEventsTest, AreRefusedBeforeOneIsLost) {
  UserEvents sender(1, start_time);
  Instant now{};
  for (std::size_t i = 0; i < UserEvents::events_max; ++i) {
    EXPECT_TRUE(sender.send({.name = "a", .time = start_time}, now));
  }
  EXPECT_EQ(sender.send({.name = "b", .time = start_time}, now).error().code,
            ErrorCode::overloaded);
  now += UserEvents::spread_time;
  EXPECT_TRUE(sender.send({.name = "b", .time = start_time}, now));
  EXPECT_EQ(sender.facts().size(), UserEvents::events_max);

  UserEvents large(1, start_time);
  const std::string payload(UserEvents::payload_bytes_max, 'x');
  int sent = 0;
  while (large.send({.name = "a", .payload = payload, .time = start_time}, now)) ++sent;
  EXPECT_EQ(sent, 7);
}

TEST(UserEventsTest, AreChecked) {
  EXPECT_EQ(UserEvents::check({.name = "a b"}).error().field, "name");
  const auto binary = UserEvents::check({.name = "a", .payload = "\xff"});
  EXPECT_EQ(binary.error().field, "payload");
  EXPECT_THAT(binary.error().message, testing::StartsWith("it is not UTF-8; allowed: text"));
  const auto long_one = UserEvents::check({.name = "a", .payload = std::string(4'097, 'x')});
  EXPECT_THAT(long_one.error().message, HasSubstr("4097 bytes; allowed: at most 4096"));
}

}  // namespace
}  // namespace rollcall::member
