// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>

#include <signal.h>

#include "system/os/unique_fd.hpp"

namespace rollcall::cli {

/// Signals as values, for the life of this object.
///
/// Threads: made before any other is started, so that all leave the signals to this one.
class SignalQueue {
 public:
  /// What becomes of signals that still wait at the end.
  enum class Unread : std::uint8_t { delivered, dropped };

  SignalQueue(std::initializer_list<int> signals, Unread unread = Unread::delivered);
  ~SignalQueue();
  SignalQueue(const SignalQueue&) = delete;
  SignalQueue& operator=(const SignalQueue&) = delete;

  /// Can be read while a signal waits.
  [[nodiscard]] int descriptor() const { return queue_.get(); }
  /// The next one that has come, if any.
  [[nodiscard]] std::optional<int> next() const;
  /// The next one. Nothing when the time, or an hour, is over.
  [[nodiscard]] std::optional<int> wait(std::chrono::nanoseconds time) const;
  /// What was blocked before.
  [[nodiscard]] const sigset_t& before() const { return before_; }

 private:
  Unread unread_;
  sigset_t before_{};
  os::UniqueFd queue_;
};

}  // namespace rollcall::cli
