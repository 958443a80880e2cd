// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/sign_in.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/address.hpp"
#include "client/api/types/status.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

using http::Right;
using Clock = TokenGate::Clock;

/// The value of a cookie; empty if there is none of that name.
std::string_view cookie_of(const http::Request& request, std::string_view name) {
  std::string_view rest = request.header("Cookie").value_or("");
  while (!rest.empty()) {
    const std::size_t end = std::min(rest.find(';'), rest.size());
    std::string_view pair = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    pair.remove_prefix(std::min(pair.find_first_not_of(' '), pair.size()));
    const std::size_t equals = pair.find('=');
    if (equals != std::string_view::npos && pair.substr(0, equals) == name) {
      return pair.substr(equals + 1);
    }
  }
  return {};
}

/// A page of another site can send text and forms without being asked, but not this.
bool is_json(const http::Request& request) {
  const std::string_view type = request.header("Content-Type").value_or("");
  const std::string_view essence = type.substr(0, type.find_first_of("; "));
  return http::equals_ignoring_case(essence, http::json_type);
}

http::Response refusal(unsigned status, std::string_view code, std::string message,
                       std::string field) {
  return http::error_response(
      {.status = status, .code = code, .message = std::move(message), .field = std::move(field)});
}

}  // namespace

std::string BrowserSessions::begin(std::string token_hash, Clock::time_point now) {
  make_room(token_hash, now);
  std::string id = seal::new_token();
  sessions_.emplace(
      seal::token_hash(id),
      Session{.token_hash = std::move(token_hash), .number = ++begun_, .until = now + lifetime});
  return id;
}

void BrowserSessions::make_room(std::string_view token_hash, Clock::time_point now) {
  std::erase_if(sessions_, [now](const auto& one) { return now >= one.second.until; });
  const auto is_of_token = [token_hash](const auto& one) {
    return one.second.token_hash == token_hash;
  };
  const bool is_full_for_token =
      std::cmp_greater_equal(std::ranges::count_if(sessions_, is_of_token), per_token_max);
  if (!is_full_for_token && sessions_.size() < sessions_max) return;
  auto oldest = sessions_.end();
  for (auto at = sessions_.begin(); at != sessions_.end(); ++at) {
    if (is_full_for_token && !is_of_token(*at)) continue;
    if (oldest == sessions_.end() || at->second.number < oldest->second.number) oldest = at;
  }
  sessions_.erase(oldest);
}

std::string_view BrowserSessions::token_hash_of(std::string_view id, Clock::time_point now) const {
  if (id.empty()) return {};
  const auto found = sessions_.find(seal::token_hash(id));
  const bool is_valid = found != sessions_.end() && now < found->second.until;
  return is_valid ? std::string_view(found->second.token_hash) : std::string_view();
}

void BrowserSessions::end(std::string_view id) {
  sessions_.erase(seal::token_hash(id));
}

std::size_t BrowserSessions::end_revoked(TokenGate& tokens, Clock::time_point now) {
  return std::erase_if(sessions_,
                       [&](const auto& one) { return !tokens.find(one.second.token_hash, now); });
}

/// The agent's clock begins anew with each boot of the machine, so the time of day is written.
std::string BrowserSessions::text(Clock::time_point now) const {
  const auto wall = std::chrono::system_clock::now();
  std::string text;
  for (const auto& [id_hash, session] : sessions_) {
    const auto until = std::chrono::floor<std::chrono::seconds>(wall + (session.until - now));
    text.append(id_hash).append(" ").append(session.token_hash).append(" ");
    text.append(std::to_string(until.time_since_epoch().count())).append("\n");
  }
  return text;
}

void BrowserSessions::read(const std::string& text, Clock::time_point now) {
  const auto wall = std::chrono::system_clock::now();
  // Seconds with seconds: in nanoseconds, a time far in the future would not fit.
  const auto wall_second = std::chrono::floor<std::chrono::seconds>(wall);
  std::istringstream lines(text);
  std::string id_hash;
  std::string token_hash;
  std::chrono::seconds::rep until = 0;
  while (sessions_.size() < sessions_max && lines >> id_hash >> token_hash >> until) {
    const std::chrono::sys_seconds end{std::chrono::seconds(until)};
    // A clock that was set back must not make a session longer than it may be.
    if (end <= wall_second || end > wall_second + lifetime) continue;
    const auto left = std::chrono::duration_cast<Clock::duration>(end - wall);
    sessions_.insert_or_assign(
        id_hash, Session{.token_hash = token_hash, .number = ++begun_, .until = now + left});
  }
}

SignIn::SignIn(TokenGate& tokens, Setup setup, Clock::time_point now)
    : tokens_(tokens),
      setup_(std::move(setup)) {
  sessions_.read(setup_.kept, now);
  forget_revoked(now);
}

/// So that they stay ended if their token comes back.
void SignIn::forget_revoked(Clock::time_point now) {
  const std::uint64_t generation = tokens_.generation(now);
  if (std::exchange(tokens_generation_, generation) == generation) return;
  if (sessions_.end_revoked(tokens_, now) > 0) setup_.save(sessions_.text(now));
}

/// Browsers share the cookies of a host among its ports. Through a tunnel, the agent's own port is
/// not the one that the browser sees.
std::string SignIn::cookie_name(const http::Request& request) const {
  const std::string_view seen = request.header("Host").value_or(setup_.bound_address);
  const bool is_tls = setup_.transport == Transport::tls;
  constexpr std::uint16_t tls_port = 443;
  constexpr std::uint16_t http_port = 80;
  const auto address = parse_host_port(seen, is_tls ? tls_port : http_port);
  // Browsers take a cookie of this prefix only over TLS, and from this very host.
  return (is_tls ? "__Host-rollcall-" : "rollcall-") + std::to_string(address ? address->port : 0);
}

std::string_view SignIn::shown_session(const http::Request& request) const {
  return cookie_of(request, cookie_name(request));
}

std::optional<http::Response> SignIn::objection(const http::Request& request, Right needed,
                                                Clock::time_point now) {
  forget_revoked(now);
  if (needed == Right::open) return std::nullopt;
  const std::string_view session = TokenGate::shows_token(request) ? "" : shown_session(request);
  if (session.empty()) return tokens_.objection(request, needed, now);
  const auto token = tokens_.find(sessions_.token_hash_of(session, now), now);
  if (!token) {
    return refusal(401, "session-unknown", "this session has ended; sign in again", "Cookie");
  }
  if (!request.changes_something() && needed > Right::read) {
    return refusal(403, "token-needed",
                   "this needs the header Authorization: Bearer TOKEN; a browser session can only "
                   "read with GET",
                   "Cookie");
  }
  if (request.changes_something() && !request.header("Origin")) {
    return refusal(403, "foreign-origin",
                   "a change from a browser session must name the page that it comes from",
                   "Origin");
  }
  return TokenGate::objection_to_role(token->right, needed);
}

http::Response SignIn::begin(const http::Request& request, Clock::time_point now) {
  if (!is_json(request)) {
    return refusal(415, "unsupported-media-type", "allowed: application/json", "Content-Type");
  }
  const auto body = nlohmann::json::parse(request.body, nullptr, false);
  const bool has_token = body.is_object() && body.contains("token") && body["token"].is_string();
  if (!has_token) {
    return refusal(400, "invalid-value", "expected {\"token\":\"…\"}", "token");
  }
  std::string hash = seal::token_hash(body["token"].get_ref<const std::string&>());
  const auto token = tokens_.find(hash, now);
  if (!token) return refusal(401, "token-unknown", "this agent does not know that token", "token");
  // One browser has one session: the cookie of the one before is about to be replaced.
  sessions_.end(shown_session(request));
  const std::string id = sessions_.begin(std::move(hash), now);
  setup_.save(sessions_.text(now));
  http::Response response = session_response(true, token->right);
  response.headers.emplace_back("Set-Cookie", cookie(id, BrowserSessions::lifetime, request));
  return response;
}

http::Response SignIn::end(const http::Request& request, Clock::time_point now) {
  sessions_.end(shown_session(request));
  setup_.save(sessions_.text(now));
  http::Response response = session_response(true, std::nullopt);
  response.headers.emplace_back("Set-Cookie", cookie("", std::chrono::seconds(0), request));
  return response;
}

http::Response SignIn::tell(const http::Request& request, Clock::time_point now) {
  const SharedToken token = token_of(request, now);
  return session_response(true, token ? std::optional(token->right) : std::nullopt);
}

SharedToken SignIn::token_of(const http::Request& request, Clock::time_point now) {
  return TokenGate::shows_token(request)
             ? tokens_.token_of(request, now)
             : tokens_.find(sessions_.token_hash_of(shown_session(request), now), now);
}

std::string SignIn::cookie(std::string_view id, std::chrono::seconds age,
                           const http::Request& request) const {
  // A proxy may speak TLS for this agent; the page knows.
  const bool is_secure = setup_.transport == Transport::tls ||
                         request.header("Origin").value_or("").starts_with("https://");
  return cookie_name(request) + "=" + std::string(id) +
         "; Path=/; Max-Age=" + std::to_string(age.count()) + "; HttpOnly; SameSite=Strict" +
         (is_secure ? "; Secure" : "");
}

http::Response session_response(bool asks_for_tokens, std::optional<Right> right) {
  api::Session session{.tokens = asks_for_tokens};
  if (right) session.role = role_text(*right);
  return json_answer(session);
}

}  // namespace rollcall::agent
