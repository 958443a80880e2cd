// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <expected>
#include <functional>
#include <utility>

#include "base/text.hpp"
#include "base/time.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// Holds back the answers to commands until their changes are on disk. Each write has all the
/// changes before it, so it answers the commands that waited for earlier writes too.
///
/// Errors:  storage if the write failed, and timeout if it did not end in time.
/// Limits:  a command waits for wait_max at most.
/// Threads: none; the caller serialises calls.
class WriteWaiters {
 public:
  using Result = std::expected<void, Error>;
  using Answer = std::function<void(Result)>;
  /// Below the 10 s that commands wait for an agent, so that they can show the reason.
  static constexpr Duration wait_max = std::chrono::seconds(8);

  /// The number of a new write, for on_result().
  std::uint64_t begin_write() { return ++begun_; }

  /// Answers when all that was begun is stored; at once if it is.
  void wait(Answer answer, Instant now) {
    if (stored_ == begun_) return answer({});
    waiters_.push_back({.write = begun_, .until = now + wait_max, .answer = std::move(answer)});
  }

  void on_result(std::uint64_t write, Result result) {
    if (result) {
      stored_ = write;
    } else {
      result.error().message += advice;
    }
    while (!waiters_.empty() && waiters_.front().write <= write) answer_first(result);
  }

  [[nodiscard]] Instant deadline() const {
    return waiters_.empty() ? never : waiters_.front().until;
  }
  void on_deadline(Instant now) {
    while (deadline() <= now) {
      answer_first(std::unexpected(Error{
          ErrorCode::timeout,
          "the disk has not finished a write in " + duration_text(wait_max) + advice, "data-dir"}));
    }
  }

  void fail_all(const Error& error) {
    while (!waiters_.empty()) answer_first(std::unexpected(error));
  }

 private:
  static constexpr const char* advice =
      "; the change is in effect but not stored, so a restart may undo it";

  struct Waiter {
    std::uint64_t write = 0;
    Instant until;
    Answer answer;
  };

  void answer_first(const Result& result) {
    const Answer answer = std::move(waiters_.front().answer);
    waiters_.pop_front();
    answer(result);
  }

  std::uint64_t begun_ = 0;
  std::uint64_t stored_ = 0;
  std::deque<Waiter> waiters_;
};

}  // namespace rollcall::runtime
