// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/handler_trigger.hpp"

#include <algorithm>
#include <array>

#include "base/service_name.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

constexpr std::string_view service_prefix = "service:";
constexpr std::string_view user_prefix = "user:";
constexpr std::string_view query_prefix = "query:";
constexpr std::array<EventType, 13> event_types = {
    EventType::member_join,      EventType::member_alive,  EventType::member_suspect,
    EventType::member_failed,    EventType::member_leave,  EventType::member_update,
    EventType::member_reap,      EventType::name_conflict, EventType::protocol_warning,
    EventType::protocol_changed, EventType::view,          EventType::leader_changed,
    EventType::user_event};

/// "member-failed", "member" for all that begin so, or "all".
bool add_events(std::string_view word, std::vector<EventType>& events) {
  const std::size_t before = events.size();
  for (const EventType type : event_types) {
    const std::string_view name = to_text(type);
    const bool is_meant =
        word == "all" || word == name || (word == "member" && is_member_event(type));
    if (is_meant) events.push_back(type);
  }
  return events.size() > before;
}

}  // namespace

bool is_member_event(EventType type) {
  return to_text(type).starts_with("member-");
}

std::string trigger_rule() {
  std::string rule = "service:NAME, user:NAME, query:NAME, or one or more of all, member";
  for (const EventType type : event_types) rule.append(", ").append(to_text(type));
  return rule + "; a NAME has " + std::string(label_rule);
}

std::optional<Trigger> parse_trigger(std::string_view text) {
  Trigger trigger;
  if (text.starts_with(service_prefix)) {
    trigger.service = text.substr(service_prefix.size());
    return is_valid_service_name(trigger.service) ? std::optional(trigger) : std::nullopt;
  }
  if (text.starts_with(query_prefix)) {
    trigger.query = text.substr(query_prefix.size());
    return is_valid_label(trigger.query) ? std::optional(trigger) : std::nullopt;
  }
  if (text.starts_with(user_prefix)) {
    trigger.events = {EventType::user_event};
    trigger.user = text.substr(user_prefix.size());
    return is_valid_label(trigger.user) ? std::optional(trigger) : std::nullopt;
  }
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    if (!add_events(text.substr(begin, end - begin), trigger.events)) return std::nullopt;
    begin = end + 1;
  }
  return trigger;
}

/// What was sent before this agent started was for those who were there.
bool Trigger::wants(const Event& event) const {
  if (std::ranges::find(events, event.type) == events.end()) return false;
  if (event.type != EventType::user_event) return true;
  return event.user && !event.user->is_replayed && (user.empty() || event.user->name == user);
}

}  // namespace rollcall::agent
