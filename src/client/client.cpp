// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/client.hpp"

#include <algorithm>

#include "base/check.hpp"

namespace rollcall::client {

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

Client::Result<http::StreamEnd> Client::follow(http::ClientRequest request,
                                               const http::FollowTimeouts& timeouts,
                                               const http::StreamCallbacks& callbacks) const {
  auto token = token_();
  if (!token) return std::unexpected(std::move(token).error());
  request.token = *std::move(token);
  return http::follow(server_, request, timeouts, callbacks);
}

Client::Result<std::string> Client::fetch(http::ClientRequest request,
                                          std::chrono::milliseconds timeout) const {
  auto token = token_();
  if (!token) return std::unexpected(std::move(token).error());
  request.token = *std::move(token);
  auto answer = http::fetch(server_, request, timeout);
  if (!answer) return std::unexpected(std::move(answer).error());
  if (answer->status / 100 == 2) return std::move(answer->body);
  return std::unexpected(http::ClientError{.code = http::ClientErrorCode::bad_status,
                                           .message = "the agent refused",
                                           .status = answer->status,
                                           .body = std::move(answer->body)});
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
