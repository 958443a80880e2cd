// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>

#include "base/time.hpp"
#include "system/io/process/thread.hpp"

namespace boost::asio {
class io_context;  // NOLINT(readability-identifier-naming): a name of Asio
}

namespace rollcall::io {

/// One thread that runs an io_context. Users' callbacks never run on it, so nothing delays it.
///
/// Errors:  the constructor throws if descriptors or threads are short. An exception from a handler
///          is reported, and the loop goes on.
/// Threads: post() from any; stop() from any other than its own.
class EventLoop {
 public:
  explicit EventLoop(const char* name);
  ~EventLoop();
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  [[nodiscard]] boost::asio::io_context& io() { return *io_; }
  void post(std::function<void()> job);
  /// No handler runs after this returns, so their objects can then be destroyed on any thread.
  void stop();

 private:
  std::unique_ptr<boost::asio::io_context> io_;
  Thread thread_;
};

/// A timer of an EventLoop. Threads: the loop's.
class Alarm {
 public:
  Alarm(EventLoop& loop, std::function<void()> on_due);
  ~Alarm();
  Alarm(const Alarm&) = delete;
  Alarm& operator=(const Alarm&) = delete;

  /// Changes nothing if the alarm is already set for an earlier time.
  void ring_within(Duration delay);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

/// Waits on an EventLoop for a descriptor that it does not own. Threads: the loop's.
class ReadableWatch {
 public:
  ReadableWatch(EventLoop& loop, int fd, std::function<void()> on_readable);
  ~ReadableWatch();
  ReadableWatch(const ReadableWatch&) = delete;
  ReadableWatch& operator=(const ReadableWatch&) = delete;

  /// Calls back once. Changes nothing if it is waiting already.
  void wait();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace rollcall::io
