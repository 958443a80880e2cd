// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/agent_link.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "io/system/durable_file.hpp"
#include "io/system/process_limits.hpp"
#include "io/system/shielded.hpp"
#include "schema/errors.hpp"

namespace rollcall::client {
namespace {

constexpr std::size_t token_bytes_max = 4096;

void default_to_variable(std::string& value, const char* name) {
  const char* const found = std::getenv(name);
  if (value.empty() && found != nullptr) value = found;
}

/// Messages never quote it.
Client::Result<std::string> token_of(const std::string& given) {
  const auto refuse = [](std::string why) {
    return std::unexpected(http::ClientError{http::ClientErrorCode::untrusted, std::move(why)});
  };
  std::string token = given;
  if (given.starts_with('@')) {
    std::error_code problem;
    if (!std::filesystem::is_regular_file(given.substr(1), problem)) {
      return refuse("cannot read " + given.substr(1) + ": " +
                    (problem ? problem.message() : "not a regular file"));
    }
    const auto bytes = runtime::read_file(given.substr(1), token_bytes_max);
    if (!bytes) {
      const auto limit = runtime::limit_text(errno);
      if (!limit) return refuse(bytes.error().message);
      return std::unexpected(http::ClientError{http::ClientErrorCode::exhausted, *limit});
    }
    token = as_text(*bytes);
    if (token.starts_with("\xEF\xBB\xBF")) token.erase(0, 3);
  }
  token = token.substr(0, token.find_first_of(" \t\r\n"));
  const bool is_word = std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; });
  if (is_word && token.empty() == given.empty() && token.size() <= token_bytes_max) return token;
  return refuse((given.starts_with('@') ? given.substr(1) : "the text") +
                " does not start with a token, as 'rollcall token create' prints it");
}

ErrorCode code_of_answer(unsigned status, std::string_view word) {
  if (word == "stopping") return ErrorCode::unreachable;
  if (word == "unknown-group") return ErrorCode::unknown_member;
  if (status == 401 || status == 403) return ErrorCode::denied;
  for (int number = 0; number <= static_cast<int>(ErrorCode::denied); ++number) {
    if (to_text(static_cast<ErrorCode>(number)) == word) return static_cast<ErrorCode>(number);
  }
  if (status == 429 || status == 503) return ErrorCode::overloaded;
  if (status == 409) return ErrorCode::not_allowed;
  return status >= 500 ? ErrorCode::storage : ErrorCode::invalid_option;
}

}  // namespace

AgentLink::Result<AgentLink> AgentLink::open(ClientOptions options) {
  default_to_variable(options.http, "ROLLCALL_HTTP");
  default_to_variable(options.token, "ROLLCALL_TOKEN");
  default_to_variable(options.ca_file, "ROLLCALL_CA_FILE");
  default_to_variable(options.cert_file, "ROLLCALL_CERT_FILE");
  default_to_variable(options.cert_key_file, "ROLLCALL_CERT_KEY_FILE");
  if (options.http.empty()) options.http = "127.0.0.1:" + std::to_string(http::client_port_default);
  if (options.cert_key_file.empty()) options.cert_key_file = options.cert_file;
  if (options.timeout < std::chrono::milliseconds(100) ||
      options.timeout > std::chrono::minutes(1)) {
    return std::unexpected(invalid_option(
        "timeout", "found " + duration_text(options.timeout) + "; allowed: 100ms to 1m"));
  }
  auto server = http::parse_server(options.http);
  if (!server) return std::unexpected(invalid_option("http", server.error().message));
  if (server->tls) {
    for (const auto& [name, file] : {std::pair{"ca-file", options.ca_file},
                                     {"cert-file", options.cert_file},
                                     {"cert-key-file", options.cert_key_file}}) {
      if (file.empty() || ::access(file.c_str(), R_OK) == 0) continue;
      return std::unexpected(invalid_option(name, "cannot read " + file));
    }
    server->tls = {.certificate = options.cert_file,
                   .key = options.cert_key_file,
                   .authorities = options.ca_file};
  }
  if (const auto token = token_of(options.token); !token) {
    if (token.error().code == http::ClientErrorCode::exhausted) {
      return std::unexpected(Error{ErrorCode::overloaded, token.error().message});
    }
    return std::unexpected(invalid_option("token", token.error().message));
  }
  return AgentLink(Client(*server, [given = options.token] { return token_of(given); }), options);
}

std::optional<Error> AgentLink::why_closed() const {
  if (fork_.is_inherited()) return forked_error();
  if (closing_.stop_requested()) return Error{ErrorCode::closed, "the client is closed"};
  return std::nullopt;
}

void AgentLink::close() {
  if (!fork_.is_inherited()) closing_.request_stop();
}

Error AgentLink::error_of(const http::ClientError& error, bool is_read) const {
  using Code = http::ClientErrorCode;
  if (error.code == Code::exhausted) return {ErrorCode::overloaded, error.message};
  const api::ErrorDetail told = api::answer_or_default<api::Error>(error.body).error;
  if (told.code == "token-missing") {
    return {ErrorCode::denied, "the agent requires a token: give one, or set ROLLCALL_TOKEN",
            "token"};
  }
  if (!told.code.empty()) {
    return {code_of_answer(error.status, told.code), told.message, told.field.value_or("")};
  }
  const std::string why =
      error.status == 0 ? error.message : "HTTP status " + std::to_string(error.status);
  if (error.code == Code::untrusted || error.code == Code::unknown_here ||
      error.code == Code::not_tls) {
    return {ErrorCode::denied, address_ + ": " + why};
  }
  if (!is_read && error.code != Code::refused && error.code != Code::no_such_host) {
    return {ErrorCode::timeout,
            "the outcome is unknown: the agent at " + address_ + " did not answer (" + why + ")"};
  }
  return why_closed().value_or(
      Error{ErrorCode::unreachable, "no agent answers at " + address_ + " (" + why + ")"});
}

AgentLink::Result<Subscription> AgentLink::follow(Feed feed) const {
  if (auto closed = why_closed()) return std::unexpected(*std::move(closed));
  if (auto shortage = runtime::descriptor_shortage()) return std::unexpected(*std::move(shortage));
  return runtime::in_background(closing(),
                                [link = *this, feed = std::move(feed)](const auto& stop) {
                                  link.keep_following(feed, stop);
                                });
}

void AgentLink::keep_following(const Feed& feed, const std::stop_token& stop) const {
  constexpr Duration pause_min = std::chrono::milliseconds(10);
  constexpr Duration pause_max = std::chrono::milliseconds(500);
  Duration pause = pause_min;
  std::optional<ErrorCode> told;
  const auto on_open = [&] {
    pause = pause_min;
    told.reset();
    if (feed.on_open) feed.on_open();
  };
  const auto on_event = [&](const http::StreamEvent& event) {
    runtime::call_shielded(feed.on_event, event);
    return stop.stop_requested() ? http::Flow::stop : http::Flow::go_on;
  };
  for (; !stop.stop_requested(); runtime::Wakeup().wait(stop, pause)) {
    pause = std::min(2 * pause, pause_max);
    // A stream keeps its descriptors, so it must not take those that renewals need.
    const auto shortage = runtime::descriptor_shortage();
    auto target = shortage ? std::unexpected(*shortage) : feed.target(stop);
    if (target) {
      const auto end = client_.follow({.target = *target, .stop = stop}, {}, {on_open, on_event});
      if (end) continue;
      target = std::unexpected(error_of(end.error(), /*is_read=*/true));
    }
    const bool is_new = std::exchange(told, target.error().code) != target.error().code;
    if (is_new && feed.on_error && !stop.stop_requested()) {
      runtime::call_shielded(feed.on_error, target.error());
    }
  }
}

}  // namespace rollcall::client
