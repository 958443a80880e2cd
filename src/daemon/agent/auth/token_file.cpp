// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/token_file.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <format>
#include <ranges>
#include <sstream>
#include <utility>

#include <sys/stat.h>

#include "base/documents/documents.hpp"
#include "base/letters.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "system/http/target.hpp"

namespace rollcall::agent {
namespace {

using http::Right;
using NamedRole = std::pair<std::string_view, Right>;

constexpr std::size_t token_file_bytes_max = std::size_t{1} << 20U;
constexpr std::size_t hash_digits = 64;
constexpr std::string_view also_readable = "+read:";
constexpr std::array<NamedRole, 3> roles = {
    {{"read", Right::read}, {"write", Right::write}, {"operate", Right::operate}}};

/// Every other byte of a prefix is written as %XX. So it is never taken for a separator, and a
/// pattern such as "billing*" is an error.
bool is_plain_in_prefix(char c) {
  return std::string_view("abcdefghijklmnopqrstuvwxyz0123456789._-/:").contains(lower_case(c));
}

std::string encoded_prefix(const std::string& prefix) {
  std::string text;
  for (const char c : prefix) {
    text += is_plain_in_prefix(c) ? std::string(1, c)
                                  : std::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return text;
}

/// Keeps empty prefixes, so that "write:" is an error and not an unlimited token.
std::optional<std::vector<std::string>> parse_prefixes(std::string_view text) {
  const auto is_allowed = [](char c) { return is_plain_in_prefix(c) || c == '%' || c == ','; };
  if (!std::ranges::all_of(text, is_allowed)) return std::nullopt;
  if (text.empty()) return std::vector<std::string>(1);
  std::vector<std::string> prefixes;
  for (const auto part : std::views::split(text, ',')) {
    auto prefix = http::percent_decode(std::string_view(part), http::Plus::literal);
    if (!prefix) return std::nullopt;
    prefixes.push_back(*std::move(prefix));
  }
  return prefixes;
}

std::optional<NameScope> parse_scope(Right role, std::string_view text) {
  const std::size_t plus = role == Right::read ? std::string_view::npos : text.find(also_readable);
  auto first = parse_prefixes(text.substr(0, plus));
  if (!first) return std::nullopt;
  if (role == Right::read) return NameScope{.readable = *std::move(first)};
  if (plus == std::string_view::npos) return NameScope{.writable = *std::move(first)};
  auto second = parse_prefixes(text.substr(plus + also_readable.size()));
  if (!second) return std::nullopt;
  return NameScope{.writable = *std::move(first), .readable = *std::move(second)};
}

std::string token_label(const Token& token) {
  if (token.name.empty()) return "#" + token.hash.substr(0, 8);
  const std::string label = shown(token.name);
  return label.starts_with('(') ? "'" + label + "'" : label;
}

/// Errors quote nothing, because somebody may have written the token itself into the file.
std::expected<Token, std::string> parse_token(std::string_view rights, std::istream& rest) {
  Token token;
  rest >> token.hash;
  std::getline(rest, token.name);
  token.name = without_tokens(std::string(trim(token.name)));
  const std::size_t colon = rights.find(':');
  const auto* const role = std::ranges::find(roles, rights.substr(0, colon), &NamedRole::first);
  if (role == roles.end() || token.hash.size() != hash_digits || !is_lower_hex(token.hash)) {
    return std::unexpected(
        "malformed line; allowed: read, write or operate, the 64 digits of the token's hash, "
        "and a comment, as `rollcall token create ROLE` prints them");
  }
  token.right = role->second;
  token.label = token_label(token);
  if (colon != std::string_view::npos) {
    auto scope = parse_scope(token.right, rights.substr(colon + 1));
    if (!scope) {
      return std::unexpected(
          "invalid prefix; allowed: letters, digits, '.', '_', '-', '/', ':', and %XX for any "
          "other byte, as `rollcall token create ROLE --prefix PREFIX` prints them");
    }
    token.scope = *std::move(scope);
  }
  if (std::string problem = problem_with_scope(token); !problem.empty()) {
    return std::unexpected(std::move(problem));
  }
  return token;
}

}  // namespace

std::string Token::stored_name() const {
  constexpr std::size_t bytes_max = 128;  // each lease keeps a copy
  if (hash.empty()) return {};
  const bool fits = name.size() <= bytes_max && is_utf8(name);
  return !name.empty() && fits ? name : "#" + hash.substr(0, 8);
}

const SharedToken& anonymous_token() {
  static const SharedToken token =
      std::make_shared<const Token>(Token{.name = "none", .label = "(none)"});
  return token;
}

const SharedToken& unknown_token() {
  static const SharedToken token =
      std::make_shared<const Token>(Token{.right = Right::open, .label = "(unknown)"});
  return token;
}

std::string without_tokens(std::string text) {
  constexpr std::string_view prefix = "rollcall_";
  constexpr std::size_t secret_size = 43;
  constexpr std::size_t token_size = prefix.size() + secret_size;
  for (auto at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at + 1)) {
    // A DNS label has the same alphabet as a token.
    const std::string_view word = std::string_view(text).substr(at, token_size);
    if (word.size() == token_size && is_valid_label(word)) {
      text.replace(at + prefix.size(), secret_size, "...");
    }
  }
  return text;
}

std::string_view role_text(Right role) {
  const auto* const found = std::ranges::find(roles, role, &NamedRole::second);
  return found == roles.end() ? "any" : found->first;
}

std::string problem_with_scope(const Token& token) {
  const NameScope& scope = token.scope;
  if (!scope.is_limited()) return {};
  if (token.right == Right::operate) {
    return "an operate token acts on the whole cluster, so it cannot have prefixes; allowed with "
           "prefixes: read or write";
  }
  if (token.right == Right::write && scope.writable.empty()) {
    return "a limited write token needs a prefix that it may change; give one with --prefix";
  }
  if (scope.writable.size() + scope.readable.size() > NameScope::prefixes_max) {
    return "too many prefixes; allowed: " + std::to_string(NameScope::prefixes_max);
  }
  const bool is_valid = std::ranges::all_of(scope.writable, is_valid_group_name) &&
                        std::ranges::all_of(scope.readable, is_valid_group_name);
  return is_valid ? "" : "invalid prefix; allowed: " + std::string(group_name_rule);
}

std::string token_line(const Token& token) {
  const NameScope& scope = token.scope;
  std::string line(role_text(token.right));
  if (!scope.writable.empty()) line += ":" + joined(scope.writable, ",", encoded_prefix);
  if (!scope.readable.empty()) {
    line.append(scope.writable.empty() ? ":" : also_readable)
        .append(joined(scope.readable, ",", encoded_prefix));
  }
  line += " " + token.hash;
  return token.name.empty() ? line : line + " " + printable(token.name);
}

std::expected<Tokens, std::string> parse_tokens(std::string_view text) {
  Tokens tokens;
  std::istringstream lines{std::string(text)};
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    std::istringstream words(line);
    std::string rights;
    words >> rights;
    if (rights.empty() || rights.starts_with('#')) continue;
    const std::string place = "line " + std::to_string(number) + ": ";
    const auto token = parse_token(rights, words);
    if (!token) return std::unexpected(place + token.error());
    if (!tokens.emplace(token->hash, std::make_shared<const Token>(*token)).second) {
      return std::unexpected(place + "this token appears twice");
    }
  }
  return tokens;
}

std::expected<Tokens, std::string> read_token_file(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) {
    return std::unexpected(path + " cannot be read: " + std::strerror(errno));
  }
  if (!S_ISREG(status.st_mode)) return std::unexpected(path + " is not a regular file");
  const auto text = documents::read_text(path, token_file_bytes_max);
  if (!text) return std::unexpected(path + " " + text.error());
  auto tokens = parse_tokens(*text);
  if (!tokens) return std::unexpected(path + ": " + tokens.error());
  return tokens;
}

}  // namespace rollcall::agent
