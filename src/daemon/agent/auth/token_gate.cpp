// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/token_gate.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "daemon/agent/auth/token_log.hpp"
#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

using http::Right;

http::Response refusal(const http::Problem& problem) {
  const bool is_stranger = problem.status == 401;
  http::Response response = http::error_response(problem);
  if (is_stranger) response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

/// A program that rewrites a file in place empties it first.
bool is_just_emptied(const std::string& path, const FileVersion& version) {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(path, error);
  return version.size == 0 && !error &&
         std::filesystem::file_time_type::clock::now() - written < TokenGate::look_interval;
}

}  // namespace

TokenGate::TokenGate(std::string path, Complain complain, Clock::time_point now, TokenLog* log)
    : path_(std::move(path)),
      complain_(std::move(complain)),
      log_(log) {
  look(now);
}

void TokenGate::look(Clock::time_point now) {
  looked_ = now;
  pending_tokens_.clear();
  pending_version_.reset();
  const auto found = version_of(path_);
  if (found && found == version_) return;
  auto tokens = read_token_file(path_);
  const bool would_revoke_all = tokens && tokens->empty() && !tokens_.empty();
  const bool may_be_unfinished =
      would_revoke_all && found && (version_of(path_) != found || is_just_emptied(path_, *found));
  // Never twice in a row, so that nothing can put off a revocation for long.
  has_put_off_ = may_be_unfinished && !has_put_off_;
  if (has_put_off_) return;
  const bool was_there = version_.has_value();
  version_ = found;
  if (tokens) {
    tokens_ = std::move(*tokens);
    verified_.clear();
    ++generation_;
    if (log_ != nullptr) log_->on_tokens(tokens_);
  } else if (was_there || found) {
    complain_(tokens.error() + "; the previous tokens stay valid");
  }
}

bool TokenGate::is_newly_added(std::string_view token_hash) {
  const auto found = version_of(path_);
  if (!found || found == version_) return false;
  if (std::exchange(pending_version_, found) != found) {
    pending_tokens_ = read_token_file(path_).value_or(Tokens());
  }
  return pending_tokens_.contains(token_hash);
}

std::uint64_t TokenGate::generation(Clock::time_point now) {
  if (now - looked_ >= look_interval) look(now);
  return generation_;
}

std::string_view TokenGate::shown_token(const http::Request& request) {
  constexpr std::string_view scheme = "Bearer ";
  const std::string_view value = request.header("Authorization").value_or("");
  const bool is_bearer = value.size() > scheme.size() &&
                         http::equals_ignoring_case(value.substr(0, scheme.size()), scheme);
  return is_bearer ? value.substr(scheme.size()) : std::string_view();
}

SharedToken TokenGate::or_placeholder(SharedToken found, const http::Request& request) {
  if (found) return found;
  return shows_token(request) ? unknown_token() : anonymous_token();
}

bool TokenGate::shows_token(const http::Request& request) {
  return !shown_token(request).empty();
}

SharedToken TokenGate::find(std::string_view token_hash, Clock::time_point now) {
  const bool is_due = now - looked_ >= look_interval;
  if (is_due || (!tokens_.contains(token_hash) && is_newly_added(token_hash))) look(now);
  const auto found = tokens_.find(token_hash);
  return found == tokens_.end() ? nullptr : found->second;
}

SharedToken TokenGate::token_of(const http::Request& request, Clock::time_point now) {
  const std::string_view secret = shown_token(request);
  if (secret.empty()) return nullptr;
  if (now - looked_ >= look_interval) look(now);
  const std::size_t key = std::hash<std::string_view>()(secret);
  const auto known = verified_.find(key);
  if (known != verified_.end() && seal::is_same_token(known->second.secret, secret)) {
    return known->second.token;
  }
  SharedToken token = find(seal::token_hash(secret), now);
  if (token) verified_[key] = {std::string(secret), token};
  return token;
}

bool TokenGate::has_kept_scope(const Token& token) const {
  const auto found = tokens_.find(token.hash);
  return found != tokens_.end() &&
         (found->second.get() == &token || found->second->scope.includes(token.scope));
}

std::optional<http::Response> TokenGate::objection_to_role(Right role, Right needed) {
  if (role >= needed) return std::nullopt;
  return refusal({.status = 403,
                  .code = "role-too-low",
                  .message = "this token may " + std::string(role_text(role)) +
                             "; needed: " + std::string(role_text(needed)),
                  .field = "Authorization"});
}

std::optional<http::Response> TokenGate::objection(const http::Request& request, Right needed,
                                                   Clock::time_point now) {
  if (needed == Right::open) return std::nullopt;
  if (const auto token = token_of(request, now)) return objection_to_role(token->right, needed);
  const bool is_missing = !shows_token(request);
  return refusal({.status = 401,
                  .code = is_missing ? "token-missing" : "token-unknown",
                  .message = is_missing ? "this agent requires a token: --token, ROLLCALL_TOKEN, "
                                          "or the header Authorization: Bearer TOKEN"
                                        : "this agent does not know that token",
                  .field = "Authorization"});
}

}  // namespace rollcall::agent
