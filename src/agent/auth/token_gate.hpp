// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "agent/auth/file_version.hpp"
#include "http/router.hpp"

namespace rollcall::agent {

/// What may be done with each token, by its hash.
using TokenRights = std::map<std::string, http::Right, std::less<>>;

/// Reads lines of "ROLE HASH [COMMENT]"; '#' begins a comment line. Roles are read, write and
/// operate; each may do what those before it may.
std::expected<TokenRights, std::string> parse_tokens(std::string_view text);
std::expected<TokenRights, std::string> read_token_file(const std::string& path);

/// Admits requests with a token that has the required role. The file is reread soon after it
/// changes; while it is invalid, the previous tokens stay valid.
///
/// Threads: the HTTP server's only.
class TokenGate {
 public:
  using Complain = std::function<void(const std::string&)>;
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::seconds look_interval{1};

  /// The file was found to be right.
  TokenGate(std::string path, Complain complain, Clock::time_point now);

  /// The refusal; nothing if the request may pass.
  std::optional<http::Response> objection(const http::Request& request, http::Right needed,
                                          Clock::time_point now);

  /// What may be done with the token of that hash; nothing if it is not known, or no more.
  std::optional<http::Right> right_of(std::string_view token_hash, Clock::time_point now);
  /// The same of the token that a request shows.
  std::optional<http::Right> right_of_request(const http::Request& request, Clock::time_point now);

  /// How often the tokens were replaced. Reads the file again if that is due.
  std::uint64_t generation(Clock::time_point now);

  static bool shows_token(const http::Request& request);
  static std::optional<http::Response> objection_to_role(http::Right role, http::Right needed);
  /// "read", "write" or "operate".
  static std::string_view role_text(http::Right role);

 private:
  struct Verified {
    std::string token;
    http::Right right{};
  };

  void look(Clock::time_point now);

  std::string path_;
  Complain complain_;
  TokenRights rights_;
  /// Those of rights_ that clients have shown, by std::hash, so that each costs one SHA-256.
  std::unordered_map<std::size_t, Verified> verified_;
  std::uint64_t generation_ = 0;
  std::optional<FileVersion> version_;
  Clock::time_point looked_{};
};

}  // namespace rollcall::agent
