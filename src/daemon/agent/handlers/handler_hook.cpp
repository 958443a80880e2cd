// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/handler_hook.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "system/http/client.hpp"

namespace rollcall::agent {
namespace {

constexpr std::string_view hook_prefix = "http://";

/// "http://HOST:PORT/PATH".
struct Hook {
  http::ServerAddress server;
  std::string target;
};

std::optional<Hook> parse_hook(std::string_view url) {
  const std::size_t path = std::min(url.find('/', hook_prefix.size()), url.size());
  auto server = http::parse_server(url.substr(0, path));
  if (!server) return std::nullopt;
  return Hook{std::move(*server), path < url.size() ? std::string(url.substr(path)) : "/"};
}

}  // namespace

bool is_action(std::string_view action) {
  if (action.empty() || action.starts_with("https://")) return false;
  return !is_hook(action) || parse_hook(action);
}

std::expected<std::string, std::string> post_to_hook(const std::string& url,
                                                     const std::string& body,
                                                     std::chrono::milliseconds timeout) {
  const auto hook = parse_hook(url);
  if (!hook) return std::unexpected("this is not a URL");
  auto answer =
      http::fetch(hook->server, {.method = "POST", .target = hook->target, .body = body}, timeout);
  if (!answer) return std::unexpected(answer.error().message);
  if (answer->status >= 300) return std::unexpected("status " + std::to_string(answer->status));
  return std::move(answer->body);
}

}  // namespace rollcall::agent
