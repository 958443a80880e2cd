// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "daemon/agent/auth/file_version.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "system/http/router.hpp"

namespace rollcall::agent {

class TokenLog;

/// Admits requests with a token that has the required role. The file is reread soon after it
/// changes, and at once for a client that shows one of its new tokens. While it is invalid, the
/// previous tokens stay valid. A file that has just been emptied counts only at the next look.
///
/// Threads: the HTTP server's only.
class TokenGate {
 public:
  using Complain = std::function<void(const std::string&)>;
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds look_interval{1};

  /// The file was found to be right. `log` gets each valid version of it, and may be null.
  TokenGate(std::string path, Complain complain, Clock::time_point now, TokenLog* log = nullptr);

  /// The refusal; nothing if the request may pass.
  std::optional<http::Response> objection(const http::Request& request, http::Right needed,
                                          Clock::time_point now);

  /// Null if the file has no such token.
  SharedToken find(std::string_view token_hash, Clock::time_point now);
  /// The token that a request shows, or null.
  SharedToken token_of(const http::Request& request, Clock::time_point now);
  /// Whether a token that was found earlier may still use all the names that it could then.
  [[nodiscard]] bool has_kept_scope(const Token& token) const;

  /// How often the tokens were replaced. Reads the file again if that is due.
  std::uint64_t generation(Clock::time_point now);

  /// What follows "Bearer" in the header Authorization; empty if nothing does.
  static std::string_view shown_token(const http::Request& request);
  /// For metrics and the log: `found`, or else the token that stands for the request's client.
  static SharedToken or_placeholder(SharedToken found, const http::Request& request);
  static bool shows_token(const http::Request& request);
  static std::optional<http::Response> objection_to_role(http::Right role, http::Right needed);

 private:
  struct Verified {
    std::string secret;
    SharedToken token;
  };

  void look(Clock::time_point now);
  /// Whether the file has changed since the last look, and now has this token.
  bool is_newly_added(std::string_view token_hash);

  std::string path_;
  Complain complain_;
  TokenLog* log_;
  Tokens tokens_;
  /// Those of tokens_ that clients have shown, by std::hash, so that each costs one SHA-256.
  std::unordered_map<std::size_t, Verified> verified_;
  std::uint64_t generation_ = 0;
  std::optional<FileVersion> version_;
  /// A later version of the file, kept so that a flood of unknown tokens reads it only once.
  Tokens pending_tokens_;
  std::optional<FileVersion> pending_version_;
  Clock::time_point looked_{};
  bool has_put_off_ = false;  // the last look has left an empty file for the next one
};

}  // namespace rollcall::agent
