// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/agent/auth/token_gate.hpp"
#include "system/http/message.hpp"

namespace rollcall::agent {

/// The browsers that have signed in, and the token that each used.
///
/// Limits:  per_token_max and sessions_max; the oldest makes room. One ends after lifetime.
/// Threads: none; the caller serialises calls.
class BrowserSessions {
 public:
  using Clock = TokenGate::Clock;
  static constexpr std::size_t per_token_max = 32;
  static constexpr std::size_t sessions_max = 1024;
  static constexpr std::chrono::hours lifetime{12};

  /// The id of a new session, which is as secret as a token.
  std::string begin(std::string token_hash, Clock::time_point now);
  /// The hash of its token; empty if there is no such session, or it has ended.
  [[nodiscard]] std::string_view token_hash_of(std::string_view id, Clock::time_point now) const;
  void end(std::string_view id);
  /// Ends the sessions whose token the gate does not know, and returns how many.
  std::size_t end_revoked(TokenGate& tokens, Clock::time_point now);
  [[nodiscard]] std::size_t size() const { return sessions_.size(); }

  /// All of them as text, for the next life of the agent. It has only hashes, which sign nobody in.
  [[nodiscard]] std::string text(Clock::time_point now) const;
  /// Adds the sessions of such a text that have not expired. Skips what is not a session.
  void read(const std::string& text, Clock::time_point now);

 private:
  struct Session {
    std::string token_hash;
    std::uint64_t number = 0;  // grows with each that begins
    Clock::time_point until;
  };
  /// By the hash of the id.
  using ById = std::map<std::string, Session, std::less<>>;

  void make_room(std::string_view token_hash, Clock::time_point now);

  ById sessions_;
  std::uint64_t begun_ = 0;
};

/// Checks the token of a request or, for browsers, the cookie of a session: a browser cannot send a
/// token with an event stream.
///
/// A session has the role of the token that began it, and ends when that token is removed. With a
/// cookie, GET only reads, and every other method needs an Origin header. The guard has already
/// refused foreign origins by then (http/guard.hpp).
///
/// Threads: the HTTP server's only.
class SignIn {
 public:
  enum class Transport : std::uint8_t { plain, tls };
  struct Setup {
    /// Browsers send a cookie to every port of a host, so its name has the port.
    std::string bound_address;
    Transport transport = Transport::plain;
    /// What save() was last given, in the life before.
    std::string kept = {};
    /// Keeps the sessions, so that a restart of the agent ends none.
    std::function<void(std::string)> save = [](const std::string&) {};
  };

  SignIn(TokenGate& tokens, Setup setup, TokenGate::Clock::time_point now);

  /// The refusal; nothing if the request may pass.
  std::optional<http::Response> objection(const http::Request& request, http::Right needed,
                                          TokenGate::Clock::time_point now);

  /// The token of the request or of its session; null if it has no valid one.
  SharedToken token_of(const http::Request& request, TokenGate::Clock::time_point now);
  [[nodiscard]] const TokenGate& tokens() const { return tokens_; }

  /// POST /v1/session with {"token":…}: answers with the cookie.
  http::Response begin(const http::Request& request, TokenGate::Clock::time_point now);
  /// DELETE /v1/session
  http::Response end(const http::Request& request, TokenGate::Clock::time_point now);
  /// GET /v1/session: the role of the request.
  http::Response tell(const http::Request& request, TokenGate::Clock::time_point now);

 private:
  void forget_revoked(TokenGate::Clock::time_point now);
  [[nodiscard]] std::string cookie_name(const http::Request& request) const;
  [[nodiscard]] std::string_view shown_session(const http::Request& request) const;
  [[nodiscard]] std::string cookie(std::string_view id, std::chrono::seconds age,
                                   const http::Request& request) const;

  TokenGate& tokens_;
  std::uint64_t tokens_generation_ = 0;
  BrowserSessions sessions_;
  Setup setup_;
};

/// {"tokens":true,"role":"read"}: whether the agent asks for tokens, and what the client may do.
http::Response session_response(bool asks_for_tokens, std::optional<http::Right> right);

}  // namespace rollcall::agent
