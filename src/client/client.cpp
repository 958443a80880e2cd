// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/client.hpp"

#include <algorithm>

#include "base/check.hpp"

namespace rollcall::client {

bool is_for_first_agent(const http::ClientRequest& request) {
  if (request.method == "GET") return false;
  return !request.target.starts_with("/v1/groups/") &&
         !request.target.starts_with("/v1/user-events/");
}

std::string target_of(std::string_view pattern, std::span<const std::string> path,
                      const Parameters& query) {
  ROLLCALL_CHECK(std::cmp_equal(std::ranges::count(pattern, '{'), path.size()));
  std::string target;
  for (const std::string& value : path) {
    target.append(pattern.substr(0, pattern.find('{'))).append(http::percent_encoded(value));
    pattern.remove_prefix(pattern.find('}') + 1);
  }
  target += pattern;
  char separator = '?';
  for (const auto& [name, value] : query) {
    target += std::exchange(separator, '&');
    target.append(name).append("=").append(http::percent_encoded(value));
  }
  return target;
}

Client::Result<std::string> body_of(Client::Result<http::ClientResponse> response) {
  if (!response) return std::unexpected(std::move(response).error());
  if (response->status / 100 == 2) return std::move(response->body);
  return std::unexpected(http::ClientError{.code = http::ClientErrorCode::bad_status,
                                           .message = "the agent refused",
                                           .status = response->status,
                                           .body = std::move(response->body)});
}

template <class T, class Send>
Client::Result<T> Client::at_first_reachable(http::ClientRequest& request, const Send& send) const {
  const bool is_about_group = request.target.starts_with("/v1/groups/");
  Result<T> result;
  for (const http::ServerAddress& server : servers_) {
    const Token token = token_(server);
    request.token = token.value_or("");
    result = token ? send(server) : std::unexpected(token.error());
    if (result || is_for_first_agent(request)) break;
    const http::ClientError& error = result.error();
    // A stream is not repeated, because its events would be too.
    const bool may_succeed_elsewhere = error.status == 0 ? request.method == "GET" || is_about_group
                                                         : error.status >= 500 && is_about_group;
    if (token && !error.is_unsent && !(std::same_as<T, std::string> && may_succeed_elsewhere)) {
      break;
    }
  }
  return result;
}

Client::Result<http::StreamEnd> Client::follow(http::ClientRequest request,
                                               const http::FollowTimeouts& timeouts,
                                               const http::StreamCallbacks& callbacks) const {
  return at_first_reachable<http::StreamEnd>(request, [&](const auto& server) {
    return http::follow(server, request, timeouts, callbacks);
  });
}

Client::Result<std::string> Client::fetch(http::ClientRequest request,
                                          std::chrono::milliseconds timeout) const {
  return at_first_reachable<std::string>(
      request, [&](const auto& server) { return body_of(http::fetch(server, request, timeout)); });
}

Client::Result<std::optional<api::QueryEnd>> Client::follow_query(
    Request<api::Text> request, const http::FollowTimeouts& timeouts,
    const OnAnswer& on_answer) const {
  request.query.emplace_back("follow", "true");
  std::optional<api::QueryEnd> end;
  const auto on_event = [&](const http::StreamEvent& event) {
    if (event.type == "end") end = api::from_answer<api::QueryEnd>(event.data);
    if (event.type != "answer") return http::Flow::go_on;
    auto answer = api::from_answer<QueryAnswer>(event.data);
    return answer ? on_answer({*std::move(answer), event.data}) : http::Flow::go_on;
  };
  const auto followed = follow(api::send_query, request, timeouts, on_event);
  if (!followed) return std::unexpected(followed.error());
  return end;
}

http::ClientError Client::not_json() {
  return {.code = http::ClientErrorCode::not_http, .message = "its answer is not JSON"};
}

}  // namespace rollcall::client
