// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/client.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/releases.hpp"
#include "client/too_old.hpp"

namespace rollcall::client {
namespace {

/// While other agents are left to try. It allows for one lost SYN.
constexpr Duration failover_connect_timeout = std::chrono::seconds(2);
constexpr std::chrono::seconds version_timeout{2};

bool is_about_group(const http::ClientRequest& request) {
  return request.target.starts_with("/v1/groups/");
}

bool may_succeed_elsewhere(const http::ClientRequest& request, const http::ClientError& error) {
  if (error.status == 0) return request.method == "GET" || is_about_group(request);
  const bool needs_voters =
      is_about_group(request) ||
      api::answer_or_default<api::Error>(error.body).error.code == "no-quorum";
  return error.status >= 500 && needs_voters;
}

/// Zero for the last agent that a request can try, which gets all of its time.
Duration connect_timeout_of(const io::ServerList& list, std::size_t tried, bool is_for_first) {
  // Before the first attempt, a name's addresses may not be known yet.
  const bool is_last = is_for_first || (tried > 1 && tried >= list.distinct_count());
  return is_last ? Duration::zero() : failover_connect_timeout;
}

/// The agent has done nothing, so another one may get the request.
http::ClientError too_old_error(const http::ServerAddress& server, std::string_view version) {
  const std::string text = too_old_text(server, version);
  return {.code = http::ClientErrorCode::bad_status,
          .message = text,
          .status = 400,
          .body = api::to_json(api::Error{.error = {.code = "too-old", .message = text}}),
          .is_unsent = true};
}

}  // namespace

bool is_for_first_agent(const http::ClientRequest& request) {
  if (request.method == "GET") return false;
  return !is_about_group(request) && !request.target.starts_with("/v1/user-events/");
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

ApiClient::Result<std::string> body_of(ApiClient::Result<http::ClientResponse> response) {
  if (!response) return std::unexpected(std::move(response).error());
  if (response->status / 100 == 2) return std::move(response->body);
  return std::unexpected(http::ClientError{.code = http::ClientErrorCode::bad_status,
                                           .message = "the agent refused",
                                           .status = response->status,
                                           .body = std::move(response->body)});
}

void ApiClient::check_version(http::ClientRequest& request, const http::ServerAddress& server,
                              Lifetime lifetime) const {
  request.objection = [this, &request, server, lifetime, judge = std::move(request.objection)](
                          const http::ClientResponse& head) -> std::optional<http::ClientError> {
    if (auto error = judge(head)) return error;
    const bool matters =
        may_be_due_to_version(head.status) || (head.status == 200 && lifetime == Lifetime::watch);
    if (!matters || !head.cluster.empty() || routing_->supported == server.listed.index) {
      return std::nullopt;
    }
    auto question = encode(api::get_status, {.stop = request.stop});
    question.token = request.token;
    const auto status = body_of(http::fetch(server, question, version_timeout));
    if (!status) return std::nullopt;
    const std::string version = api::answer_or_default<api::Status>(*status).version;
    if (is_before_previous_release(version)) return too_old_error(server, version);
    routing_->supported = server.listed.index;
    return std::nullopt;
  };
}

template <class T, class Send, class MayRepeat>
ApiClient::Result<T> ApiClient::at_first_reachable(http::ClientRequest& request, const Send& send,
                                                   const MayRepeat& may_repeat) const {
  io::ServerList& list = *routing_->list;
  const bool is_for_first = is_for_first_agent(request);
  std::optional<http::ClientError> earlier;  // it says more than a connection that was not made
  std::size_t index = is_for_first ? 0 : routing_->start.load();
  for (std::size_t tried = 1;; ++tried) {
    http::ServerAddress server = servers_.at(list.entry_of(index));
    server.listed = {routing_->list, index, connect_timeout_of(list, tried, is_for_first)};
    const Token token = token_(server);
    request.token = token.value_or("");
    const OwnCluster::Attempt attempt = routing_->cluster.prepare(request, server);
    Result<T> result = token ? send(server) : std::unexpected(token.error());
    if (result) return result;
    routing_->cluster.on_failure(attempt);
    if (routing_->cluster.is_gone()) {
      index = tried = 0;
      routing_->start = 0;
      continue;
    }
    if (is_for_first || request.stop.stop_requested()) return result;
    const http::ClientError& error = result.error();
    if (error.status / 100 != 4) list.on_failure(index);
    index = list.next(index);
    if (error.code == http::ClientErrorCode::timeout) routing_->start = index;
    const bool was_sent = token && !error.is_unsent;
    if (was_sent && !may_repeat(error)) return result;
    if (was_sent || error.status != 0) earlier = error;
    if (tried >= list.distinct_count()) return std::unexpected(earlier.value_or(error));
  }
}

ApiClient::Result<http::StreamEnd> ApiClient::follow(http::ClientRequest request,
                                                     const http::FollowTimeouts& timeouts,
                                                     const http::StreamCallbacks& callbacks) const {
  bool has_opened = false;
  const auto on_opened = [&] {
    has_opened = true;
    if (callbacks.opened) callbacks.opened();
  };
  const auto send = [&](const http::ServerAddress& server) {
    check_version(request, server,
                  timeouts.quick_silence.count() > 0 ? Lifetime::watch : Lifetime::request);
    auto end = http::follow(server, request, timeouts, {on_opened, callbacks.event});
    // An agent ends the watch of a group when it cannot serve it any more.
    if (end == http::StreamEnd::closed && is_about_group(request)) {
      routing_->start = routing_->list->next(server.listed.index);
    }
    return end;
  };
  // A stream that has begun is not repeated, because its events would be too.
  return at_first_reachable<http::StreamEnd>(request, send, [&](const http::ClientError& error) {
    return !has_opened && may_succeed_elsewhere(request, error);
  });
}

ApiClient::Result<std::string> ApiClient::fetch(http::ClientRequest request,
                                                std::chrono::milliseconds timeout) const {
  const auto send = [&](const http::ServerAddress& server) {
    check_version(request, server, Lifetime::request);
    return body_of(http::fetch(server, request, timeout));
  };
  return at_first_reachable<std::string>(request, send, [&](const http::ClientError& error) {
    return may_succeed_elsewhere(request, error);
  });
}

ApiClient::Result<std::optional<api::QueryEnd>> ApiClient::follow_query(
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

http::ClientError ApiClient::not_json() {
  return {.code = http::ClientErrorCode::not_http, .message = "its answer is not JSON"};
}

}  // namespace rollcall::client
