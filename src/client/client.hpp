// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <expected>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "client/api/operations.hpp"
#include "client/own_cluster.hpp"
#include "client/tokens.hpp"
#include "system/http/client.hpp"

/// A typed client of an agent's HTTP API, for the operations of api/operations.hpp.
namespace rollcall::client {

using Parameters = api::Entries<std::string>;

/// The arguments of an operation.
template <class Body = api::None>
struct Request {
  /// The values of the pattern's "{…}", in order.
  std::vector<std::string> path = {};
  Parameters query = {};
  Body body = {};
  /// For the whole answer; streams have timeouts of their own.
  std::chrono::milliseconds timeout{10'000};
  std::string if_match = {};
  /// Ends the request early, from any thread.
  std::stop_token stop = {};
};

template <class T>
struct Answer : T {
  /// As the agent sent it, with the fields that this version does not know.
  std::string body = {};
};

/// What call() reads for an operation: of a stream, the answer that does not follow.
template <class T>
struct WholeOf : std::type_identity<T> {};
template <class Kinds, class Whole>
struct WholeOf<api::Stream<Kinds, Whole>> : std::type_identity<Whole> {};
template <class T>
using AnswerOf = Answer<typename WholeOf<T>::type>;

/// The pattern with its values and the query, all percent-encoded.
std::string target_of(std::string_view pattern, std::span<const std::string> path,
                      const Parameters& query = {});

template <class T, class Body>
[[nodiscard]] http::ClientRequest encode(const api::Operation<T, Body>& operation,
                                         const Request<Body>& request) {
  http::ClientRequest encoded{.method = std::string(operation.method),
                              .target = target_of(operation.pattern, request.path, request.query),
                              .if_match = request.if_match,
                              .stop = request.stop};
  if constexpr (std::same_as<Body, api::Text>) {
    encoded.body = request.body.text;
  } else if constexpr (!std::same_as<Body, api::None>) {
    encoded.body = api::to_json(request.body);
  }
  return encoded;
}

/// Whether a request may change the agent itself, as registering a service or leaving the cluster
/// does. Another agent must not get it in place of the first.
bool is_for_first_agent(const http::ClientRequest& request);

/// Empty if the body is not JSON.
template <class T>
std::optional<AnswerOf<T>> decode(std::string body) {
  using Whole = WholeOf<T>::type;
  if constexpr (api::Described<Whole>) {
    auto value = api::from_answer<Whole>(body);
    if (!value) return std::nullopt;
    return AnswerOf<T>{*std::move(value), std::move(body)};
  } else {
    return AnswerOf<T>{{}, std::move(body)};
  }
}

/// Errors: bad_status for a status other than 2xx.
std::expected<std::string, http::ClientError> body_of(
    std::expected<http::ClientResponse, http::ClientError> response);

/// For commands that make a few requests and need no thread. Fields that an answer lacks have
/// their defaults.
///
/// Errors:  as http::fetch(); bad_status for a status other than 2xx, with a body that
///          api::from_answer<api::Error>() reads; not_http for an answer that is not JSON.
///          A watch or a refused request at an agent that is too old has the code "too-old".
/// Threads: any; every call waits, and has a connection of its own.
class ApiClient {
 public:
  template <class T>
  using Result = std::expected<T, http::ClientError>;

  /// What requests have found out about the servers. Clients of the same servers may share it.
  struct Routing {
    explicit Routing(std::size_t entries) : list(std::make_shared<io::ServerList>(entries)) {}

    std::shared_ptr<io::ServerList> list;
    /// Where requests begin, so that only one of them waits for a silent server.
    std::atomic<std::size_t> start = 0;
    OwnCluster cluster{list};
    /// The latest server that was not too old, so that it is not asked again.
    std::atomic<std::size_t> supported = std::numeric_limits<std::size_t>::max();
  };

  explicit ApiClient(http::ServerAddress server, std::string token = {})
      : servers_{std::move(server)},
        token_([token = std::move(token)](const auto&) { return Token(token); }),
        routing_(std::make_shared<Routing>(1)) {}
  /// Tries each address of each server, as far as the request can be repeated safely.
  ApiClient(std::vector<http::ServerAddress> servers, TokenSource token,
            std::shared_ptr<Routing> routing)
      : servers_(std::move(servers)),
        token_(std::move(token)),
        routing_(std::move(routing)) {}

  template <class T, class Body>
  [[nodiscard]] Result<AnswerOf<T>> call(const api::Operation<T, Body>& operation,
                                         const Request<Body>& request = {}) const {
    auto body = fetch(encode(operation, request), request.timeout);
    if (!body) return std::unexpected(std::move(body).error());
    if (auto answer = decode<T>(*std::move(body))) return *std::move(answer);
    return std::unexpected(not_json());
  }

  /// Reads the events of a stream until the callback stops it or the connection ends.
  template <class Kinds, class Whole, class Body>
  [[nodiscard]] Result<http::StreamEnd> follow(
      const api::Operation<api::Stream<Kinds, Whole>, Body>& operation,
      const Request<Body>& request, const http::FollowTimeouts& timeouts,
      const std::function<http::Flow(const http::StreamEvent&)>& on_event) const {
    return follow(encode(operation, request), timeouts, {.opened = {}, .event = on_event});
  }
  /// The same for any target.
  [[nodiscard]] Result<http::StreamEnd> follow(http::ClientRequest request,
                                               const http::FollowTimeouts& timeouts,
                                               const http::StreamCallbacks& callbacks) const;

  using OnAnswer = std::function<http::Flow(const Answer<QueryAnswer>&)>;
  /// Sends a query and passes on each answer as it comes. Empty if the stream ended before the
  /// query.
  [[nodiscard]] Result<std::optional<api::QueryEnd>> follow_query(
      Request<api::Text> request, const http::FollowTimeouts& timeouts,
      const OnAnswer& on_answer) const;

 private:
  enum class Lifetime : std::uint8_t { request, watch };

  /// The body of a 2xx answer.
  [[nodiscard]] Result<std::string> fetch(http::ClientRequest request,
                                          std::chrono::milliseconds timeout) const;
  static http::ClientError not_json();
  /// Makes the request fail if its answer is a refusal or a watch, and the server is too old.
  void check_version(http::ClientRequest& request, const http::ServerAddress& server,
                     Lifetime lifetime) const;

  /// `may_repeat` says whether another server may get a request that has failed with that error.
  template <class T, class Send, class MayRepeat>
  Result<T> at_first_reachable(http::ClientRequest& request, const Send& send,
                               const MayRepeat& may_repeat) const;

  std::vector<http::ServerAddress> servers_;
  TokenSource token_;
  std::shared_ptr<Routing> routing_;
};

}  // namespace rollcall::client
