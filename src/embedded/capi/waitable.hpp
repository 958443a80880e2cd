// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <stop_token>

#include "embedded/capi/boundary.hpp"
#include "embedded/capi/poller.hpp"

namespace rollcall::capi {

/// What watches and candidates have in common: a program waits for their news in a call, on their
/// own descriptor or through a poller, until they or their handle are closed.
class Waitable {
 public:
  Waitable() = default;
  Waitable(const Waitable&) = delete;
  Waitable& operator=(const Waitable&) = delete;
  virtual ~Waitable() = default;

  [[nodiscard]] int fd() const;
  /// Returns state() once it has one of these bits, the time is over, or a signal was handled.
  unsigned await_state(unsigned awaited, std::int64_t timeout_ms);
  /// Posts this object once, when state() has one of these bits.
  void add_to(const rollcall_poller& poller, unsigned awaited);

  io::ForkMark fork;

 protected:
  using Lock = std::unique_lock<std::mutex>;
  /// The last member of a derived class, because it uses the others.
  using HandleLink = std::stop_callback<std::function<void()>>;

  [[nodiscard]] Lock locked() const { return Lock(mutex_); }
  void wake_for_good();

  // The rest needs the lock.

  [[nodiscard]] virtual unsigned state() const = 0;
  [[nodiscard]] bool is_closed() const { return is_closed_; }
  /// Call this whenever state() may have changed.
  void publish_state();
  /// For fd() and wait(). Also publishes the state.
  void set_news(bool has_news);
  /// False if it is closed.
  bool wait(Lock& lock, std::int64_t timeout_ms, const std::function<bool()>& condition);

 private:
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  mutable PollableFlag has_news_;
  bool is_closed_ = false;
  /// The bits that threads in await_state() wait for. They sleep on a futex, because a signal does
  /// not end the wait for a condition variable.
  unsigned awaited_ = 0;
  std::atomic<std::uint32_t> futex_ = 0;
  std::map<std::weak_ptr<ReadySet>, unsigned, std::owner_less<>> awaited_by_poller_;
};

}  // namespace rollcall::capi
