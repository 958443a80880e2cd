// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/event_fields.hpp"

#include <algorithm>
#include <cstddef>
#include <string>

namespace rollcall::agent {
namespace {

LogLevel level_of(EventType type) {
  switch (type) {
    case EventType::member_suspect:
    case EventType::member_failed:
    case EventType::protocol_warning:
      return LogLevel::warn;
    case EventType::name_conflict:
      return LogLevel::error;
    case EventType::member_join:
    case EventType::member_alive:
    case EventType::member_leave:
    case EventType::member_update:
    case EventType::member_reap:
    case EventType::protocol_changed:
    case EventType::view:
    case EventType::leader_changed:
    case EventType::user_event:
      break;
  }
  return LogLevel::info;
}

/// What became of the cluster's settings: from which version to which, and each that changed.
void append_change(LogFields& fields, const SettingsNews& news) {
  fields["from"] = news.from.number;
  fields["to"] = news.to.number;
  fields["scope"] = news.is_local ? "local" : "cluster";
  for (const SettingDifference& one : news.differences) {
    fields[one.name] = one.from + " -> " + one.to;
  }
}

}  // namespace

LogLevel log_level_of(const Event& event) {
  const bool has_failure = std::ranges::any_of(event.services, [](const ServiceEvent& one) {
    return one.change == ServiceEvent::Change::health && one.health == Health::critical;
  });
  return has_failure ? LogLevel::warn : level_of(event.type);
}

LogFields log_fields_of(const Event& event) {
  constexpr std::size_t usual_fields = 8;
  LogFields fields = LogFields::object();
  fields.get_ref<LogFields::object_t&>().reserve(usual_fields);
  fields["member"] = event.member.name;
  fields["address"] = event.member.address;
  if (!event.by.empty()) fields["by"] = event.by;
  if (event.settings) append_change(fields, *event.settings);
  if (event.type == EventType::leader_changed) {
    fields["leader"] = event.view ? event.view->leader : std::string();
  }
  if (event.user) {
    fields["event"] = event.user->name;
    fields["payload"] = event.user->payload;
    if (event.user->is_replayed) fields["replayed"] = true;
  }
  if (!event.message.empty()) fields["reason"] = event.message;
  fields["id"] = event.member.id;
  fields["incarnation"] = event.member.incarnation;
  fields["index"] = event.index;
  return fields;
}

}  // namespace rollcall::agent
