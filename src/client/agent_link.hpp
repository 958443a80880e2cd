// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <memory>
#include <stop_token>

#include "client/client.hpp"
#include "io/system/background.hpp"
#include "io/system/forks.hpp"
#include "rollcall/client.hpp"

namespace rollcall::client {

/// The way from a rollcall::Client to its agent, with the errors of the library.
///
/// Threads: any. Copies are closed together.
class AgentLink {
 public:
  template <class T>
  using Result = std::expected<T, Error>;

  /// One stream of server-sent events, over any number of connections.
  struct Feed {
    /// Called before each connection.
    std::function<Result<std::string>(const std::stop_token&)> target;
    std::function<void(const http::StreamEvent&)> on_event;
    std::function<void()> on_open = {};
    rollcall::Client::OnError on_error = {};
  };

  static Result<AgentLink> open(ClientOptions options);

  template <class T, class Body>
  [[nodiscard]] Result<AnswerOf<T>> call_once(const api::Operation<T, Body>& operation,
                                              Request<Body> request) const {
    if (auto closed = why_closed()) return std::unexpected(*std::move(closed));
    if (!request.stop.stop_possible()) request.stop = closing();
    auto answer = client_.call(operation, request);
    if (answer || answer.error().status != 0) *has_answered_ = true;
    if (!answer) return std::unexpected(error_of(answer.error(), operation.method == "GET"));
    return *std::move(answer);
  }

  /// Waits for an agent that has answered before: it is probably restarting.
  template <class T, class Body>
  [[nodiscard]] Result<AnswerOf<T>> call(const api::Operation<T, Body>& operation,
                                         Request<Body> request = {}) const {
    constexpr std::chrono::milliseconds answer_margin{500};
    request.timeout = std::chrono::ceil<std::chrono::milliseconds>(timeout_) + answer_margin;
    Result<AnswerOf<T>> answer;
    runtime::poll_until(closing(), timeout_, [&] {
      answer = call_once(operation, request);
      return answer || answer.error().code != ErrorCode::unreachable || !*has_answered_;
    });
    return answer;
  }

  [[nodiscard]] Result<Subscription> follow(Feed feed) const;

  [[nodiscard]] Duration timeout() const { return timeout_; }
  [[nodiscard]] std::stop_token closing() const { return closing_.get_token(); }
  [[nodiscard]] std::optional<Error> why_closed() const;
  void close();
  /// A copy that close() does not reach.
  [[nodiscard]] AgentLink detached() const {
    AgentLink copy = *this;
    copy.closing_ = {};
    return copy;
  }

 private:
  AgentLink(Client client, const ClientOptions& options)
      : client_(std::move(client)),
        address_(options.http),
        timeout_(options.timeout) {}

  [[nodiscard]] Error error_of(const http::ClientError& error, bool is_read) const;
  void keep_following(const Feed& feed, const std::stop_token& stop) const;

  Client client_;
  std::string address_;
  Duration timeout_;
  std::stop_source closing_;
  std::shared_ptr<std::atomic<bool>> has_answered_ = std::make_shared<std::atomic<bool>>(false);
  runtime::ForkMark fork_;
};

}  // namespace rollcall::client
