// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "agent/api/agent_port.hpp"
#include "io/system/unique_fd.hpp"
#include "rollcall/error.hpp"
#include "schema/settings.hpp"

namespace rollcall::agent {

/// What is wrong with Settings::handlers.
std::vector<FieldProblem> problems_of_handlers(const schema::Settings& settings);

/// Runs a command, or posts to a URL, after the events that its configuration names.
///
/// Order:   one call at a time for each handler. A call waits until there was no new event for
///          join_time, but at most join_time_max, so that one call covers events that happen
///          together or during the previous call.
/// Errors:  a failed call is logged. For a service it is retried with the then current state until
///          it succeeds; for events it is not retried.
/// Limits:  call_time_max for a command, post_time_max for a URL; the events that the agent keeps.
/// Threads: one for each handler, and one more where it posts. wake() any; it returns at once.
class EventHandlers {
 public:
  static constexpr std::chrono::milliseconds join_time{200};
  static constexpr std::chrono::seconds join_time_max{1};
  static constexpr std::chrono::seconds call_time_max{60};
  static constexpr std::chrono::seconds post_time_max{2};
  static constexpr std::chrono::seconds retry_min{1};
  static constexpr std::chrono::seconds retry_max{60};
  using Complain = std::function<void(const std::string&)>;

  /// They have passed problems_of_handlers(). The agent outlives this.
  struct Host {
    AgentPort& agent;
    /// As in ApiContext: handlers of services are not called before.
    std::function<bool()> knows_services;
    Complain complain;
  };
  EventHandlers(const Tags& handlers, Host host);
  ~EventHandlers();
  EventHandlers(const EventHandlers&) = delete;
  EventHandlers& operator=(const EventHandlers&) = delete;

  /// Handlers that stay are not interrupted. New ones get the events from now on.
  void reload(const Tags& handlers);
  /// Something may have happened.
  void wake();
  void stop();

 private:
  class Handler;

  void set(const Tags& handlers, std::uint64_t since);

  Host host_;
  std::mutex mutex_;  // for wake(); only the owner's thread changes the map
  std::map<std::string, std::unique_ptr<Handler>> handlers_;
};

}  // namespace rollcall::agent
