// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <thread>

#include "system/io/process/event_loop.hpp"

namespace rollcall::io {

/// Runs users' callbacks. One thread serves all queues. While slow callbacks hold up other
/// queues, the threads double at each check. They end when they are no longer needed.
///
/// Threads: any. Stop the loop before the pool is destroyed.
class CallbackPool {
  struct State;

 public:
  /// How long a callback may hold up those of other queues.
  static constexpr Duration stall_max = std::chrono::milliseconds(50);

  /// Callbacks that run one at a time, in order.
  class Queue : public std::enable_shared_from_this<Queue> {
   public:
    explicit Queue(std::shared_ptr<State> pool) : pool_(std::move(pool)) {}

    void post(std::function<void()> job);
    /// Drops the waiting jobs and all later ones. Waits for the running job, unless that is the
    /// caller.
    void close();

   private:
    friend struct State;

    std::shared_ptr<State> pool_;
    // The pool's mutex guards the rest.
    std::list<std::function<void()>> jobs_;
    std::thread::id runner_;
    bool is_closed_ = false;
  };

  explicit CallbackPool(EventLoop& loop);
  ~CallbackPool();
  CallbackPool(const CallbackPool&) = delete;
  CallbackPool& operator=(const CallbackPool&) = delete;

  /// The first call starts the thread, and throws if it cannot.
  std::shared_ptr<Queue> make_queue();

 private:
  void check_for_stall();

  std::shared_ptr<State> state_;
  Alarm stall_check_;
};

}  // namespace rollcall::io
