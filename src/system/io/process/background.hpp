// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <expected>
#include <functional>
#include <mutex>
#include <stop_token>

#include "base/time.hpp"
#include "rollcall/error.hpp"
#include "rollcall/subscription.hpp"

namespace rollcall::io {

/// Runs `work` on a thread of its own, and tells it to stop when the subscription ends or `owner`
/// stops. The end of the subscription waits for it, except on that thread.
/// Errors: overloaded, if the thread cannot start. Work that throws is run again.
[[nodiscard]] std::expected<Subscription, Error> in_background(
    const std::stop_token& owner, std::function<void(const std::stop_token&)> work);

/// Runs `work`. If it throws, reports that and runs it again after a pause, unless told to stop.
void rerun_after_exceptions(const std::stop_token& stop, const std::function<void()>& work);

/// Lets one thread sleep until another has news.
class Wakeup {
 public:
  void notify();
  /// False if it was told to stop.
  bool wait(const std::stop_token& stop, Duration limit);

 private:
  std::mutex mutex_;
  std::condition_variable_any woken_;
  bool has_news_ = false;
};

/// Calls `attempt` until it returns true, the time is over, or it is told to stop.
void poll_until(const std::stop_token& stop, Duration limit, const std::function<bool()>& attempt);

}  // namespace rollcall::io
