// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/event.hpp"

namespace rollcall::agent {

inline constexpr std::string_view any_query = "*";

/// Whether it is one of the types "member-…".
bool is_member_event(EventType type);

/// When a handler is called: after every change of a service, after some events, or to answer a
/// query.
struct Trigger {
  std::string service = {};
  std::vector<EventType> events = {};
  /// Of user events, those of this name alone; empty: all.
  std::string user = {};
  /// A name, or any_query.
  std::string query = {};

  bool operator==(const Trigger&) const = default;
  [[nodiscard]] bool wants(const Event& event) const;
};

/// "service:web", "user:deploy", "query:load", "member-failed,member-leave", "member", "all".
/// Nothing: it is none.
std::optional<Trigger> parse_trigger(std::string_view text);
/// What is allowed.
std::string trigger_rule();

}  // namespace rollcall::agent
