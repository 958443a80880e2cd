// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "daemon/agent/handlers/handler_call.hpp"
#include "daemon/discovery/catalog.hpp"

namespace rollcall::agent {

/// Calls the handler of a service when the service has changed.
///
/// Errors:  a failed call is logged, and retried with the then current state until it succeeds.
/// Threads: one.
class ServiceHandler {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds retry_min{1};
  static constexpr std::chrono::seconds retry_max{60};

  ServiceHandler(Handler handler, const HandlerHost& host);

  void call_if_changed(HandlerCaller& caller);
  /// When call_if_changed() is due even without a change.
  [[nodiscard]] Clock::time_point retry_at() const { return std::min(retry_at_, recheck_at_); }

 private:
  Handler handler_;
  const HandlerHost& host_;
  discovery::Catalog catalog_;
  /// The catalogue's index for the state that the handler has taken; 0 after a failure.
  std::uint64_t delivered_index_ = 0;
  /// The instances of the last call, as JSON. Empty if the next call is due whatever they are.
  std::string last_instances_;
  Clock::time_point retry_at_ = Clock::time_point::max();
  /// When to check again whether this agent may say that there are no instances.
  Clock::time_point recheck_at_ = Clock::time_point::max();
  std::chrono::seconds backoff_ = retry_min;
};

}  // namespace rollcall::agent
