// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "rollcall/event_type.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"
#include "rollcall/settings.hpp"
#include "rollcall/user_event.hpp"

namespace rollcall {

/// What has happened to one service. A new note alone does not count.
struct ServiceEvent {
  enum class Change : std::uint8_t { registered, updated, health, deregistered };

  std::string id = {};
  std::string service = {};
  Change change = {};
  Health health = {};
  std::string note = {};
};

/// One thing that happened, as this member saw it.
struct Event {
  /// Counts on without gaps from the agent's start time, in microseconds since 1970. So an index
  /// from before a restart is never taken for a later one.
  std::uint64_t index = 0;
  EventType type{};
  std::chrono::system_clock::time_point time = {};
  /// The member's state right after the event.
  Member member = {};
  /// The name of the member that accused it or forced it out, or at which settings were changed;
  /// empty if unknown or not applicable.
  std::string by = {};
  /// A sentence of explanation, for conflicts, warnings and changes of services.
  std::string message = {};
  /// Only for protocol_changed, which concerns this member itself: the new settings.
  std::shared_ptr<const SettingsNews> settings = {};
  /// Only for view and leader_changed, which concern this member itself: the view of the group
  /// `cluster`, whose leader leads the cluster. Null if there is no leader now.
  std::shared_ptr<const View> view = {};
  /// Only for user_event; the member is the sender.
  std::shared_ptr<const UserEvent> user = {};
  /// Only for member_update and member_join: the first 64 services that have changed.
  std::vector<ServiceEvent> services = {};
};

}  // namespace rollcall

#endif
