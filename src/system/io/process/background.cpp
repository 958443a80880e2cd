// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/background.hpp"

#include <algorithm>

#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"
#include "system/io/process/thread.hpp"

namespace rollcall::io {
namespace {

class BackgroundWork {
 public:
  BackgroundWork(const std::stop_token& owner, std::function<void(const std::stop_token&)> work)
      : with_owner_(owner, [this] { stop_.request_stop(); }),
        thread_("rollcall-watch", Thread::user_stack_bytes,
                [work = std::move(work), stop = stop_.get_token()] {
                  rerun_after_exceptions(stop, [&] { work(stop); });
                }) {}
  BackgroundWork(const BackgroundWork&) = delete;
  BackgroundWork& operator=(const BackgroundWork&) = delete;
  ~BackgroundWork() {
    stop_.request_stop();
    thread_.finish();
  }

 private:
  std::stop_source stop_;
  std::stop_callback<std::function<void()>> with_owner_;
  Thread thread_;
};

}  // namespace

std::expected<Subscription, Error> in_background(const std::stop_token& owner,
                                                 std::function<void(const std::stop_token&)> work) {
  return or_error([&]() -> std::expected<Subscription, Error> {
    return Subscription(owned_by_this_process(new BackgroundWork(owner, std::move(work))));
  });
}

void rerun_after_exceptions(const std::stop_token& stop, const std::function<void()>& work) {
  constexpr Duration backoff = std::chrono::milliseconds(500);
  // The wait needs memory too, so it is inside the try block.
  for (bool has_thrown = false; !stop.stop_requested(); has_thrown = true) {
    try {
      if (!has_thrown || Wakeup().wait(stop, backoff)) work();
      return;
    } catch (...) {
      if (!has_thrown) report_exception("a watch was interrupted, and starts again");
    }
  }
}

void Wakeup::notify() {
  const std::lock_guard lock(mutex_);
  has_news_ = true;
  woken_.notify_all();
}

bool Wakeup::wait(const std::stop_token& stop, Duration limit) {
  std::unique_lock lock(mutex_);
  woken_.wait_for(lock, stop, limit, [this] { return has_news_; });
  has_news_ = false;
  return !stop.stop_requested();
}

void poll_until(const std::stop_token& stop, Duration limit, const std::function<bool()>& attempt) {
  constexpr Duration pause_max = std::chrono::milliseconds(50);
  const auto begin = std::chrono::steady_clock::now();
  Duration pause = std::chrono::milliseconds(1);
  while (!attempt() && std::chrono::steady_clock::now() - begin < limit &&
         Wakeup().wait(stop, pause)) {
    pause = std::min(2 * pause, pause_max);
  }
}

}  // namespace rollcall::io
