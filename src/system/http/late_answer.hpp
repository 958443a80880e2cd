// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "system/http/message.hpp"

namespace rollcall::http {

/// An answer to a client that wants to wait for news. It costs no thread.
///
/// Threads: the server's only; it must not block.
class LateAnswer {
 public:
  LateAnswer() = default;
  LateAnswer(const LateAnswer&) = delete;
  LateAnswer& operator=(const LateAnswer&) = delete;
  virtual ~LateAnswer() = default;

  enum class Time : std::uint8_t { left, over };
  /// Asked at once, again after each Server::wake_streams(), and when the time is over: then there
  /// must be an answer.
  virtual std::optional<Response> look(Time time) = 0;
};

using Look = std::move_only_function<std::optional<Response>(LateAnswer::Time)>;

/// One whose look() is this function.
inline std::unique_ptr<LateAnswer> late_answer(Look function) {
  class FunctionAnswer final : public LateAnswer {
   public:
    explicit FunctionAnswer(Look given) : look_(std::move(given)) {}
    std::optional<Response> look(Time time) override { return look_(time); }

   private:
    Look look_;
  };
  return std::make_unique<FunctionAnswer>(std::move(function));
}

struct WaitingAnswer {
  std::unique_ptr<LateAnswer> answer;
  std::chrono::steady_clock::time_point until;
};

}  // namespace rollcall::http
