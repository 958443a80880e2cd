// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "daemon/agent/auth/name_scope.hpp"
#include "system/http/router.hpp"

/// The token file has lines of "RIGHTS HASH [NAME]", and '#' begins a comment line.
///
/// RIGHTS is a role, as in "write", or a role with prefixes, as in "write:billing,orders/" or
/// "write:billing+read:postgres". The prefixes are a part of that word so that older agents refuse
/// the line. Anywhere else, they would take them for a comment and the token for an unlimited one.
namespace rollcall::agent {

struct Token {
  http::Right right = http::Right::operate;
  NameScope scope = {};
  std::string hash = {};
  std::string name = {};
  /// The name as metrics and warnings show it: short, printable and never empty. A label in
  /// parentheses is not from the token file.
  std::string label = {};

  /// What is stored with its leases: the name, so that a client can rotate its token, or else the
  /// beginning of the hash. Empty for anonymous_token().
  [[nodiscard]] std::string stored_name() const;
  /// The scope decides and not the hash, so that a client can rotate its token.
  [[nodiscard]] bool may_use_stream_of(const Token& opener) const {
    return scope.includes(opener.scope);
  }
};
using SharedToken = std::shared_ptr<const Token>;
/// By hash.
using Tokens = std::map<std::string, SharedToken, std::less<>>;

/// Stands for every client of an agent that asks for no token. It has no hash.
const SharedToken& anonymous_token();
/// Stands for every token that is not in the file. It has no hash and no rights.
const SharedToken& unknown_token();

/// Hides anything in the text that has the form of a token.
std::string without_tokens(std::string text);

/// "read", "write" or "operate".
std::string_view role_text(http::Right role);
/// Says why a token cannot have this scope; empty if it can.
std::string problem_with_scope(const Token& token);
std::string token_line(const Token& token);

std::expected<Tokens, std::string> parse_tokens(std::string_view text);
std::expected<Tokens, std::string> read_token_file(const std::string& path);

}  // namespace rollcall::agent
