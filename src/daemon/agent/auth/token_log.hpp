// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "base/rate_limit.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "daemon/agent/telemetry/log_queue.hpp"
#include "system/http/message.hpp"

namespace rollcall::agent {

/// Logs changes of the token file, and requests that were refused because of their token. Both HTTP
/// ports share one, so a change is logged once.
///
/// Limits:  each token has its own rate of warnings, so that a noisy one does not hide the others.
///          It remembers the names of about removed_max removed tokens.
/// Threads: any.
class TokenLog {
 public:
  static constexpr std::size_t removed_max = 16'384;

  explicit TokenLog(std::shared_ptr<LogQueue> log) : log_(std::move(log)) {}

  /// The file was read. The first call logs nothing.
  void on_tokens(const Tokens& tokens);
  /// Logs the response if it refuses the request's token or session. `token` is the valid token
  /// of the request, or a placeholder.
  void on_response(const http::Request& request, const Token& token, const http::Response& response,
                   Instant now);

 private:
  struct Allowance {
    RateLimit limit{5, std::chrono::seconds(10)};
    std::uint64_t omitted = 0;
  };

  /// Null if the request does not show a token that was removed from the file.
  [[nodiscard]] const Token* removed_token_of(const http::Request& request) const;

  std::shared_ptr<LogQueue> log_;
  std::mutex mutex_;
  std::optional<Tokens> tokens_;
  Tokens removed_;
  std::map<std::string, Allowance> allowances_;  // by label
  RateLimit overall_limit_{100, std::chrono::seconds(1)};
};

}  // namespace rollcall::agent
