// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/token_log.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <vector>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/auth/token_gate.hpp"
#include "protocol/seal/token.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t logged_tokens_max = 20;
constexpr std::size_t logged_request_bytes_max = 256;
constexpr std::size_t token_allowances_max = 4096;

/// The audit logs `outside-prefix`, also for single calls of a batch.
constexpr auto token_refusal_codes =
    std::to_array<std::string_view>({"token-missing", "token-unknown", "token-changed",
                                     "token-needed", "session-unknown", "role-too-low"});

void add_token_list(LogFields& fields, const char* name, const std::vector<SharedToken>& tokens) {
  if (tokens.empty()) return;
  const std::size_t count = std::min(tokens.size(), logged_tokens_max);
  std::string text = joined(std::span(tokens).first(count), ", ", [](const SharedToken& one) {
    return one->name.empty() ? one->label : one->label + " (" + one->hash.substr(0, 8) + ")";
  });
  if (count < tokens.size()) text += " and " + std::to_string(tokens.size() - count) + " others";
  fields[name] = std::move(text);
}

/// Clients of Consul put their token into the query, and some into the path. The id of a witness's
/// offer is a secret too, because the abstract socket accepts it without a token.
std::string request_without_secrets(const http::Request& request) {
  constexpr std::size_t secret_bytes_min = 8;
  constexpr std::string_view witnesses = "/v1/witnesses/";
  const bool names_offer = request.raw_path.starts_with(witnesses);
  std::string text =
      request.method + " " + (names_offer ? std::string(witnesses) + "..." : request.raw_path);
  const std::string_view secret = TokenGate::shown_token(request);
  if (const std::size_t at = text.find(secret);
      secret.size() >= secret_bytes_min && at != std::string::npos) {
    text.replace(at, std::string::npos, "...");
  }
  return printable(without_tokens(std::move(text)).substr(0, logged_request_bytes_max));
}

}  // namespace

void TokenLog::on_tokens(const Tokens& tokens) {
  const std::lock_guard lock(mutex_);
  const std::optional<Tokens> before = std::exchange(tokens_, tokens);
  if (!before) return;
  std::vector<SharedToken> added;
  std::vector<SharedToken> removed;
  std::vector<SharedToken> changed;
  for (const auto& [hash, token] : tokens) {
    removed_.erase(hash);
    const auto old = before->find(hash);
    if (old == before->end()) {
      added.push_back(token);
    } else if (token_line(*old->second) != token_line(*token)) {
      changed.push_back(token);
    }
  }
  for (const auto& [hash, token] : *before) {
    if (!tokens.contains(hash)) removed.push_back(token);
  }
  if (removed_.size() + removed.size() > removed_max) removed_.clear();
  for (const SharedToken& token : removed) removed_.emplace(token->hash, token);

  LogLine line{.message = "tokens-changed"};
  add_token_list(line.fields, "added", added);
  add_token_list(line.fields, "removed", removed);
  add_token_list(line.fields, "changed", changed);
  if (line.fields.empty()) return;
  line.fields["tokens"] = tokens.size();
  log_->add(std::move(line));
}

const Token* TokenLog::removed_token_of(const http::Request& request) const {
  if (removed_.empty() || !TokenGate::shows_token(request)) return nullptr;
  const auto found = removed_.find(seal::token_hash(TokenGate::shown_token(request)));
  return found == removed_.end() ? nullptr : found->second.get();
}

void TokenLog::on_response(const http::Request& request, const Token& token,
                           const http::Response& response, Instant now) {
  if (response.status != 401 && response.status != 403) return;
  const std::string_view code = http::error_code_of(response);
  if (std::ranges::count(token_refusal_codes, code) == 0) return;
  // An open stream is checked again without its path. Its client's next request is logged.
  if (request.raw_path.empty()) return;

  const std::lock_guard lock(mutex_);
  const Token* const removed = removed_token_of(request);
  const Token& presented = code == "token-unknown" ? *unknown_token() : token;
  const Token& refused = removed != nullptr ? *removed : presented;
  if (allowances_.size() > token_allowances_max) allowances_.clear();
  Allowance& allowance = allowances_[refused.label];
  if (!allowance.limit.allow(now) || !overall_limit_.allow(now)) {
    ++allowance.omitted;
    return;
  }
  LogLine line{.level = LogLevel::warn, .message = "token-refused"};
  line.fields["token"] = refused.label;
  if (!refused.hash.empty()) line.fields["token_hash"] = refused.hash.substr(0, 8);
  line.fields["cause"] = removed != nullptr ? "token-removed" : code;
  line.fields["peer"] = request.peer;
  line.fields["request"] = request_without_secrets(request);
  if (allowance.omitted > 0) line.fields["omitted"] = std::exchange(allowance.omitted, 0);
  log_->add(std::move(line));
}

}  // namespace rollcall::agent
