// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <string>

#include "system/io/process/thread.hpp"

namespace rollcall::io {

/// One thread for jobs that may block; it starts with the first job.
///
/// Order:   jobs run one after the other, in the order of post().
/// Errors:  after a job that throws, the next one runs.
/// Limits:  at most queue_max jobs wait; more are refused.
/// Threads: post() from any thread.
class Worker {
 public:
  enum class AtEnd : std::uint8_t {
    finish,  // the destructor waits until every job has run
    abandon  // jobs that wait are dropped, and the one that runs is left to itself
  };

  /// Called in the catch block for a job's exception. Without one, the exception is reported.
  using OnException = std::function<void()>;

  Worker(const char* name, std::size_t queue_max, AtEnd at_end, OnException on_exception = {});
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  /// Starts the thread now, for an owner that cannot do without it later. Throws as Thread does.
  void start();
  /// False if the queue is full or the thread cannot start: the job will not run.
  [[nodiscard]] bool post(std::function<void()> job);
  /// After post() has returned false: why the thread could not start, or else `if_full`.
  [[nodiscard]] std::string why_refused(std::string if_full) const;

 private:
  /// Shared with the thread, which outlives an abandoning worker.
  struct State {
    OnException on_exception;
    std::mutex mutex;
    std::condition_variable wake;
    std::list<std::function<void()>> jobs;  // an empty deque would allocate in the destructor
    bool is_busy = false;
    bool is_ending = false;
  };

  static void run(State& state);
  void start_locked();

  const char* name_;
  std::size_t queue_max_;
  AtEnd at_end_;
  std::shared_ptr<State> state_;
  std::exception_ptr start_error_;  // null once the thread runs; guarded by the mutex
  Thread thread_;
};

}  // namespace rollcall::io
