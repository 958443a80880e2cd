// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/packed_event.hpp"

#include <tuple>

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "base/sample_names_test.hpp"

namespace rollcall::runtime {
namespace {

Event usual_join_event() {
  return {.member = {.name = "ip-10-77-0-101.eu-west-1.compute.internal",
                     .id = std::string(32, 'a'),
                     .address = "10.77.0.101:7420",
                     .version = "0.3.0"},
          .message = "service checkout is registered, passing",
          .services = {{.id = "checkout", .service = "checkout"}}};
}

TEST(PackedEventTest, AJoinTakesAQuarterOfAKilobyte) {
  EXPECT_LE(PackedEvent(usual_join_event(), nullptr, nullptr).memory(), 250U);
}

TEST(PackedEventTest, GivesBackEveryField) {
  const std::chrono::system_clock::time_point time(std::chrono::hours(5));
  const Event event{.type = EventType::user_event,
                    .time = time,
                    .member = {.name = "a",
                               .id = "b",
                               .address = "c",
                               .state = MemberState::left,
                               .incarnation = 7,
                               .since = time + std::chrono::hours(1),
                               .tags = {{"empty", ""}, {"long", std::string(255, 'x')}},
                               .rtt = std::chrono::nanoseconds(9),
                               .coordinates = Coordinates{{1, 2, 3}, 4},
                               .version = "d",
                               .protocol = 3,
                               .has_identity = true,
                               .checks = {{.id = "disk"}},
                               .drained = "",
                               .is_restarting = true},
                    .by = "e",
                    .message = std::string(70'000, 'f'),
                    .settings = std::make_shared<SettingsNews>(),
                    .user = std::make_shared<UserEvent>(),
                    .services = {{"g", "h", ServiceEvent::Change::health, Health::warning, "i"}}};
  const auto fields = [](const Event& one) {
    const Member& member = one.member;
    const ServiceEvent& service = one.services.at(0);
    return std::tie(one.type, one.time, one.by, one.message, one.settings, one.user, member.name,
                    member.id, member.address, member.state, member.incarnation, member.since,
                    member.tags, member.rtt, member.coordinates, member.version, member.protocol,
                    member.has_identity, member.checks, member.drained, member.is_restarting,
                    service.id, service.service, service.change, service.health, service.note);
  };

  EXPECT_TRUE(fields(PackedEvent(event, nullptr, nullptr).unpack()) == fields(event));
}

TEST(PackedViewTest, KeepsViewsOfHundredsInAKilobyteEach) {
  Prng prng(60);
  View view{.group = "cluster", .cause = "joined"};
  std::vector<std::string>& members = view.members;
  std::shared_ptr<const PackedView> packed;
  std::size_t bytes = 0;
  for (; view.number < 400; ++view.number) {
    members.push_back(sample::host_name(view.number));
    if (view.number % 100 == 50) std::swap(members.front(), members[prng.below(members.size())]);
    if (prng.chance(0.3)) std::erase(members, std::string(members[prng.below(members.size())]));

    packed = std::make_shared<const PackedView>(view, packed);

    bytes += packed->memory();
    const View read = packed->unpack();
    ASSERT_EQ(read.members, members);
    ASSERT_EQ(read.number, view.number);
    ASSERT_EQ(read.cause, view.cause);
  }
  EXPECT_LE(bytes / view.number, 1000U);
}

}  // namespace
}  // namespace rollcall::runtime
