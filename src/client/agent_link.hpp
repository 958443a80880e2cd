// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <memory>
#include <stop_token>

#include "client/client.hpp"
#include "client/tokens.hpp"
#include "rollcall/client.hpp"

namespace rollcall::client {

/// All that one process has of a rollcall::Client: its thread and its connections. Candidates and
/// watches keep it alive.
///
/// Threads: any, except the link's own.
class AgentLink : public std::enable_shared_from_this<AgentLink> {
 public:
  template <class T>
  using Result = std::expected<T, Error>;

  /// A program's watch. All functions run on a callback thread, one at a time.
  struct Feed {
    /// Called before each start, after all earlier events. It may wait.
    std::function<Result<api::Watch>(const std::stop_token&)> resume;
    std::function<void(const http::StreamEvent&)> on_event;
    /// Called after all events that had come while the program was busy.
    std::function<void()> on_caught_up = {};
    /// An event of this type has the whole state, so those that wait before it are dropped.
    std::optional<std::string> whole_type = {};
    /// The watch works again after on_error was called.
    std::function<void()> on_recovery = {};
    rollcall::Client::OnError on_error = {};
  };

  /// Fills empty fields from the environment.
  static ClientOptions with_defaults(ClientOptions options);
  /// Errors: invalid_option, with the field; overloaded.
  static Result<std::shared_ptr<AgentLink>> open(const ClientOptions& options,
                                                 const TokenSource& fallback_token = default_token);
  ~AgentLink();
  AgentLink(const AgentLink&) = delete;
  AgentLink& operator=(const AgentLink&) = delete;

  /// Tries each agent at most once.
  template <class T, class Body>
  [[nodiscard]] Result<AnswerOf<T>> call_once(const api::Operation<T, Body>& operation,
                                              const Request<Body>& request) {
    Attempts attempts;
    return decoded<T>(
        attempts.conclude(fetch(encode(operation, request), request.timeout, attempts)));
  }
  /// Also waits for an agent that has answered before: it is probably restarting.
  template <class T, class Body>
  [[nodiscard]] Result<AnswerOf<T>> call(const api::Operation<T, Body>& operation,
                                         const Request<Body>& request = {}) {
    return decoded<T>(fetch_with_retries(encode(operation, request)));
  }

  [[nodiscard]] Result<Subscription> follow(Feed feed);
  [[nodiscard]] Result<Serving> serve(api::ServedService wanted, AbsentAgent absent_agent);
  [[nodiscard]] Result<void> report(const std::string& id, const api::Report& body);
  [[nodiscard]] Result<Candidate> lead(const CandidateOptions& options,
                                       Candidate::OnChange on_change);

  [[nodiscard]] Duration timeout() const { return timeout_; }
  [[nodiscard]] std::stop_token closing() const { return closing_.get_token(); }
  [[nodiscard]] std::optional<Error> why_closed() const;
  /// Ends all calls, watches and renewals, and waits for the releases that are under way.
  void close();

 private:
  struct Parts;
  /// What the attempts at one request have shown.
  struct Attempts {
    /// A later failure must not claim that nothing has changed.
    [[nodiscard]] Result<std::string> conclude(Result<std::string> last) const;

    bool may_have_written = false;  // an agent stopped while it had the request
  };

  AgentLink(std::unique_ptr<Parts> parts, Duration timeout);

  template <class T>
  static Result<AnswerOf<T>> decoded(Result<std::string> body) {
    if (!body) return std::unexpected(std::move(body).error());
    if (auto answer = decode<T>(*std::move(body))) return *std::move(answer);
    return std::unexpected(Error{ErrorCode::unreachable,
                                 "the server is not a rollcall agent: its answer is not JSON",
                                 "http"});
  }
  Result<std::string> fetch_with_retries(const http::ClientRequest& request);
  Result<std::string> fetch(const http::ClientRequest& request, Duration timeout,
                            Attempts& attempts);
  Result<std::string> await_reply(const http::ClientRequest& request, Duration timeout,
                                  Attempts& attempts);

  Duration timeout_;
  std::stop_source closing_;
  std::atomic<bool> has_answered_ = false;
  std::unique_ptr<Parts> parts_;
};

/// The id that a candidate gets if its options have none; another one at each call.
std::string default_candidate_id();

}  // namespace rollcall::client
