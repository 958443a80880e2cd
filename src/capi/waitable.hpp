// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <stop_token>
#include <system_error>

#include <sys/eventfd.h>

#include "capi/boundary.hpp"

namespace rollcall::capi {

/// What watches and candidates have in common: a program waits for their news in a call, or on a
/// descriptor, until they or their handle are closed.
class Waitable {
 public:
  explicit Waitable(rollcall_handle* handle)
      : with_handle_(opened(handle).closing.get_token(), [this] { wake_for_good(); }) {
    if (!fd_.is_open()) throw std::system_error(errno, std::generic_category(), "eventfd");
  }

  [[nodiscard]] int fd() const { return fd_.get(); }

  runtime::ForkMark fork;

 protected:
  using Lock = std::unique_lock<std::mutex>;

  [[nodiscard]] Lock locked() const { return Lock(mutex_); }

  void wake_for_good() {
    const Lock lock = locked();
    is_closed_ = true;
    set_news(true);
  }

  // The rest needs the lock.

  [[nodiscard]] bool is_closed() const { return is_closed_; }

  void set_news(bool has_news) {
    changed_.notify_all();
    if (std::exchange(is_readable_, has_news) == has_news) return;
    eventfd_t count = 0;
    has_news ? ::eventfd_write(fd(), 1) : ::eventfd_read(fd(), &count);
  }

  /// False if it is closed.
  bool wait(Lock& lock, std::int64_t timeout_ms, const std::function<bool()>& condition) {
    if (timeout_ms != 0) {
      changed_.wait_for(lock, timeout_of(timeout_ms), [&] { return is_closed_ || condition(); });
    }
    return !is_closed_;
  }

 private:
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  runtime::UniqueFd fd_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  bool is_readable_ = false;
  bool is_closed_ = false;
  std::stop_callback<std::function<void()>> with_handle_;  // last: it uses the others
};

}  // namespace rollcall::capi
