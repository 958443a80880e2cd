// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "rollcall/subscription.hpp"
#include "system/io/process/forks.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::io {

/// A user's function that can be taken away while another thread may be calling it.
///
/// Threads: call() and end() from any thread. After end() has returned no call runs, except the
///          one that end() was called from: a function may end itself.
template <class... Arguments>
class CallbackSlot {
 public:
  explicit CallbackSlot(std::function<void(Arguments...)> function)
      : function_(std::move(function)) {}

  /// Does nothing after end().
  void call(Arguments... arguments) {
    std::function<void(Arguments...)> ended;  // what it holds goes after the lock
    // Recursive, so that end() from inside the function does not wait for itself.
    const std::lock_guard lock(mutex_);
    if (ended_) return;
    ++depth_;
    call_shielded(function_, arguments...);
    if (--depth_ == 0 && ended_) std::swap(ended, function_);
  }
  /// Also lets go of the function, or has call() do so when that is under way.
  void end() {
    std::function<void(Arguments...)> ended;
    const std::lock_guard lock(mutex_);
    ended_ = true;
    if (depth_ == 0) std::swap(ended, function_);
  }
  [[nodiscard]] bool has_ended() const { return ended_; }

 private:
  std::recursive_mutex mutex_;
  std::atomic<bool> ended_ = false;
  int depth_ = 0;  // of calls under way
  std::function<void(Arguments...)> function_;
};

/// What a Subscription holds: ends the slot when the last copy goes.
template <class Slot>
std::shared_ptr<void> end_on_release(std::shared_ptr<Slot> slot) {
  Slot* const raw = slot.get();
  return {raw, [slot = std::move(slot), mark = ForkMark()](Slot*) {
            if (!mark.is_inherited()) slot->end();
          }};
}

/// Those who want to be called, each until he takes that back.
///
/// Threads: subscribe() and size() from any; call() from one at a time.
template <class... Arguments>
class Subscribers {
 public:
  using Function = std::function<void(Arguments...)>;

  [[nodiscard]] Subscription subscribe(Function function) {
    auto slot = std::make_shared<Slot>(std::move(function));
    const std::lock_guard lock(mutex_);
    if (slots_.size() >= 2 * swept_size_) forget_ended();
    slots_.push_back(slot);
    size_ = slots_.size();
    return Subscription(end_on_release(std::move(slot)));
  }
  /// Those who have ended may still be counted.
  [[nodiscard]] std::size_t size() const { return size_; }
  void call(Arguments... arguments) {
    for (const auto& slot : present()) slot->call(arguments...);
  }

 private:
  using Slot = CallbackSlot<Arguments...>;

  std::vector<std::shared_ptr<Slot>> present() {
    const std::lock_guard lock(mutex_);
    forget_ended();
    return slots_;
  }
  void forget_ended() {
    std::erase_if(slots_, [](const auto& slot) { return slot->has_ended(); });
    size_ = swept_size_ = slots_.size();
  }

  std::mutex mutex_;
  std::vector<std::shared_ptr<Slot>> slots_;
  std::size_t swept_size_ = 0;  // so that a subscription costs the same however many there are
  std::atomic<std::size_t> size_ = 0;
};

}  // namespace rollcall::io
