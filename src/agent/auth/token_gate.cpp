// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/auth/token_gate.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <sstream>
#include <utility>

#include <sys/stat.h>

#include "base/letters.hpp"
#include "base/text.hpp"
#include "documents/documents.hpp"
#include "seal/token.hpp"

namespace rollcall::agent {
namespace {

using http::Right;

constexpr std::size_t token_file_bytes_max = std::size_t{1} << 20U;
constexpr std::size_t hash_digits = 64;
constexpr std::array<std::pair<std::string_view, Right>, 3> roles = {
    {{"read", Right::read}, {"write", Right::write}, {"operate", Right::operate}}};

http::Response refusal(const http::Problem& problem) {
  const bool is_stranger = problem.status == 401;
  http::Response response = http::error_response(problem);
  if (is_stranger) response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

/// What follows "Bearer"; empty if nothing does.
std::string_view shown_token(const http::Request& request) {
  constexpr std::string_view scheme = "Bearer ";
  const std::string_view value = request.header("Authorization").value_or("");
  const bool is_bearer = value.size() > scheme.size() &&
                         http::equals_ignoring_case(value.substr(0, scheme.size()), scheme);
  return is_bearer ? value.substr(scheme.size()) : std::string_view();
}

/// Takes the same time wherever they differ.
bool is_same_secret(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  volatile int difference = 0;
  for (std::size_t i = 0; i < a.size(); ++i) difference = difference | (a[i] ^ b[i]);
  return difference == 0;
}

}  // namespace

std::expected<TokenRights, std::string> parse_tokens(std::string_view text) {
  TokenRights rights;
  std::istringstream lines{std::string(text)};
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    std::istringstream words(line);
    std::string role;
    std::string hash;
    words >> role >> hash;
    if (role.empty() || role.starts_with('#')) continue;
    const auto* const known =
        std::ranges::find(roles, role, &std::pair<std::string_view, Right>::first);
    // A token written here by mistake must not be shown.
    if (known == roles.end() || hash.size() != hash_digits || !is_lower_hex(hash)) {
      return std::unexpected(
          "line " + std::to_string(number) +
          ": malformed line; allowed: read, write or operate, the 64 digits of the token's hash, "
          "and a comment, as `rollcall token create ROLE` prints them");
    }
    if (!rights.emplace(hash, known->second).second) {
      return std::unexpected("line " + std::to_string(number) + ": this token appears twice");
    }
  }
  return rights;
}

std::expected<TokenRights, std::string> read_token_file(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) {
    return std::unexpected(path + " cannot be read: " + std::strerror(errno));
  }
  if (!S_ISREG(status.st_mode)) return std::unexpected(path + " is not a regular file");
  const auto text = documents::read_text(path, token_file_bytes_max);
  if (!text) return std::unexpected(path + " " + text.error());
  auto rights = parse_tokens(*text);
  if (!rights) return std::unexpected(path + ": " + rights.error());
  return rights;
}

TokenGate::TokenGate(std::string path, Complain complain, Clock::time_point now)
    : path_(std::move(path)),
      complain_(std::move(complain)) {
  look(now);
}

void TokenGate::look(Clock::time_point now) {
  looked_ = now;
  const auto found = version_of(path_);
  if (found && found == version_) return;
  const bool was_there = version_.has_value();
  version_ = found;
  auto rights = read_token_file(path_);
  if (rights) {
    rights_ = std::move(*rights);
    verified_.clear();
    ++generation_;
  } else if (was_there || found) {
    complain_(rights.error() + "; the previous tokens stay valid");
  }
}

std::uint64_t TokenGate::generation(Clock::time_point now) {
  if (now - looked_ >= look_interval) look(now);
  return generation_;
}

std::string_view TokenGate::role_text(Right role) {
  const auto* const found =
      std::ranges::find(roles, role, &std::pair<std::string_view, Right>::second);
  return found == roles.end() ? "any" : found->first;
}

bool TokenGate::shows_token(const http::Request& request) {
  return !shown_token(request).empty();
}

std::optional<Right> TokenGate::right_of(std::string_view token_hash, Clock::time_point now) {
  if (now - looked_ >= look_interval) look(now);
  const auto found = rights_.find(token_hash);
  return found == rights_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<Right> TokenGate::right_of_request(const http::Request& request,
                                                 Clock::time_point now) {
  const std::string_view token = shown_token(request);
  if (token.empty()) return std::nullopt;
  if (now - looked_ >= look_interval) look(now);
  const std::size_t key = std::hash<std::string_view>()(token);
  const auto known = verified_.find(key);
  if (known != verified_.end() && is_same_secret(known->second.token, token)) {
    return known->second.right;
  }
  const auto right = right_of(seal::token_hash(token), now);
  if (right) verified_[key] = {std::string(token), *right};
  return right;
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
  if (const auto right = right_of_request(request, now)) return objection_to_role(*right, needed);
  const bool is_missing = !shows_token(request);
  return refusal({.status = 401,
                  .code = is_missing ? "token-missing" : "token-unknown",
                  .message = is_missing ? "this agent requires a token: --token, ROLLCALL_TOKEN, "
                                          "or the header Authorization: Bearer TOKEN"
                                        : "this agent does not know that token",
                  .field = "Authorization"});
}

}  // namespace rollcall::agent
