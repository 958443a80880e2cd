// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "base/schema/settings.hpp"
#include "daemon/agent/handlers/handler_trigger.hpp"
#include "rollcall/error.hpp"

namespace rollcall::agent {

enum class HandlerFormat : std::uint8_t { json, serf };

struct Handler {
  /// The trigger as it was written, for the log.
  std::string on = {};
  Trigger trigger = {};
  /// A command line or a URL.
  std::string action = {};

  bool operator==(const Handler&) const = default;
};

/// Handlers that run one after the other, on one thread.
///
/// Each entry of `handler` is a chain of its own. Serf's scripts expect to take turns, so they
/// share chains: one for member events, and one for each name of a user event or query.
struct HandlerChain {
  /// What it is for, such as "user:deploy". After a reload, a chain of the same name and format
  /// gets the events that were waiting.
  std::string name = {};
  HandlerFormat format = HandlerFormat::json;
  Trigger trigger = {};
  /// The names of user events that other chains take.
  std::set<std::string> excluded = {};
  /// Never empty.
  std::vector<Handler> handlers = {};

  bool operator==(const HandlerChain&) const = default;
  [[nodiscard]] bool wants(const Event& event) const;
};

/// What is wrong with the settings `handler` and `event-handler`.
std::vector<FieldProblem> problems_of_handlers(const schema::Settings& settings);

/// The settings must have passed problems_of_handlers().
std::vector<HandlerChain> chains_of(const schema::Settings& settings);

}  // namespace rollcall::agent
