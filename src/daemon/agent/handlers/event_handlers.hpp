// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <mutex>
#include <vector>

#include "daemon/agent/handlers/handler_call.hpp"
#include "daemon/agent/handlers/handler_feed.hpp"

namespace rollcall::agent {

/// Runs the handlers of events and services.
///
/// Order:   one call at a time for each chain; HandlerOrder orders the chains. A call waits until
/// there was no new event for
///          join_time, but at most join_time_max, so that one call covers events that happen
///          together or during the previous call.
/// Errors:  a failed call is logged. Only a ServiceHandler retries.
/// Threads: one for each chain, and one more where it posts. wake() any; it returns at once.
class EventHandlers {
 public:
  static constexpr std::chrono::milliseconds join_time{200};
  static constexpr std::chrono::seconds join_time_max{1};

  /// The settings have passed problems_of_handlers().
  EventHandlers(const schema::Settings& settings, HandlerHost host);
  ~EventHandlers();
  EventHandlers(const EventHandlers&) = delete;
  EventHandlers& operator=(const EventHandlers&) = delete;

  /// Handlers that stay are not interrupted, and changed ones miss no event. New ones get the
  /// events from now on.
  void reload(const schema::Settings& settings);
  /// Something may have happened.
  void wake();
  void stop();

 private:
  class Runner;
  using Runners = std::vector<std::unique_ptr<Runner>>;

  void set(std::vector<HandlerChain> chains);
  /// Ends the runners that cannot go on with one of the chains. Returns the chains without a
  /// runner.
  std::vector<HandlerChain> reuse_runners(std::vector<HandlerChain> chains);

  HandlerHost host_;
  std::atomic<Duration> timeout_;
  HandlerFeed feed_;
  std::mutex mutex_;  // for wake(); only the owner's thread changes the list
  Runners runners_;
};

}  // namespace rollcall::agent
