// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/api/json.hpp"
#include "client/api/types/groups.hpp"
#include "client/api/types/members.hpp"
#include "client/api/types/services.hpp"
#include "rollcall/event.hpp"
#include "rollcall/settings.hpp"
#include "rollcall/user_event.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(SettingsScope, cluster, local);
BOOST_DESCRIBE_STRUCT(SettingsVersion, (), (number, origin));
BOOST_DESCRIBE_STRUCT(SettingDifference, (), (name, from, to));
BOOST_DESCRIBE_ENUM(ServiceEvent::Change, registered, updated, health, deregistered);
BOOST_DESCRIBE_STRUCT(ServiceEvent, (), (id, service, change, health, note));
BOOST_DESCRIBE_STRUCT(UserEvent, (), (name, payload, is_replayed));

}  // namespace rollcall

/// The cluster's events.
namespace rollcall::api {

inline constexpr auto all_event_types = [] {
  std::array<EventType, std::to_underlying(EventType::user_event) + 1> all{};
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = static_cast<EventType>(i);
  return all;
}();

ROLLCALL_API_FIELD(SettingsVersion::number, .name = "version");
ROLLCALL_API_FIELD(SettingsVersion::origin, .if_default = Default::omitted);
ROLLCALL_API_FIELD(UserEvent::is_replayed, .name = "replayed");

struct SettingsEvent {
  SettingsVersion from = {};
  SettingsVersion to = {};
  SettingsScope scope = {};
  std::vector<SettingDifference> changes = {};
};
BOOST_DESCRIBE_STRUCT(SettingsEvent, (), (from, to, scope, changes));

struct LeaderEvent {
  std::string leader = {};
  std::optional<Ref<View>> view = {};
};
BOOST_DESCRIBE_STRUCT(LeaderEvent, (), (leader, view));

struct Event {
  std::uint64_t index = 0;
  WallTime time = {};
  /// Text, so that a client can show the types of a later version.
  std::string type = {};
  Ref<Member> member = {};
  std::string by = {};
  std::string message = {};
  std::optional<SettingsEvent> settings = {};
  std::optional<UserEvent> user = {};
  std::optional<LeaderEvent> leadership = {};
  std::vector<ServiceEvent> services = {};
};
BOOST_DESCRIBE_STRUCT(Event, (),
                      (index, time, type, member, by, message, settings, user, leadership,
                       services));
ROLLCALL_API_FIELD(Event::by, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Event::message, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Event::settings, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Event::services, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Event::user, .if_default = Default::omitted);
ROLLCALL_API_FIELD(Event::leadership, .is_flat = true);

struct EventList {
  std::vector<Event> events = {};
  bool gap = false;
};
BOOST_DESCRIBE_STRUCT(EventList, (), (events, gap));

/// In a stream, in the place of events that are no longer kept.
struct Gap {
  std::uint64_t after = 0;
  std::uint64_t until = 0;
  std::string message = {};
};
BOOST_DESCRIBE_STRUCT(Gap, (), (after, until, message));

struct Sent {
  bool sent = true;
};
BOOST_DESCRIBE_STRUCT(Sent, (), (sent));

}  // namespace rollcall::api
