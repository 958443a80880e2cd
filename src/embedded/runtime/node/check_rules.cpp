// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/check_rules.hpp"

#include <algorithm>
#include <string>

#include "base/letters.hpp"
#include "base/numbers.hpp"
#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "embedded/runtime/agreement/groups_conversion.hpp"
#include "protocol/seal/base64.hpp"

namespace rollcall::runtime {
namespace {

constexpr std::size_t check_target_bytes_max = 512;
constexpr std::size_t check_request_bytes_max = 2048;

std::size_t authority_at(const std::string& target) {
  const std::size_t scheme_end = target.find("://");
  return scheme_end == std::string::npos ? 0 : scheme_end + 3;
}

/// Removes USER:PASSWORD@ from a URL, and returns it without its %-escapes.
std::string take_credentials(std::string& url) {
  const std::size_t begin = authority_at(url);
  const std::size_t end = url.rfind('@', url.find_first_of("/?", begin));
  if (end == std::string::npos || end < begin) return {};
  std::string plain;
  for (std::size_t i = begin; i < end; ++i) {
    const bool may_be_escape = url[i] == '%' && i + 2 < end;
    const auto byte =
        may_be_escape ? parse_number<std::uint8_t>(url.substr(i + 1, 2), 16) : std::nullopt;
    plain += byte ? static_cast<char>(*byte) : url[i];
    if (byte) i += 2;
  }
  url.erase(begin, end + 1 - begin);
  return plain.contains(':') ? plain : plain + ":";
}

/// Moves the password into a header. The addresses that a server listens on, ":8080" and
/// "0.0.0.0:8080", mean this host.
void normalize_target(GroupCheck& check) {
  if (check.type == CheckType::http) {
    const std::string credentials = take_credentials(check.target);
    if (!credentials.empty()) {
      check.headers.emplace("Authorization", "Basic " + seal::to_base64(as_bytes(credentials)));
    }
  }
  const std::size_t at = authority_at(check.target);
  for (const auto& [any, own] : {std::pair<std::string_view, std::string_view>(":", "127.0.0.1:"),
                                 {"0.0.0.0", "127.0.0.1"},
                                 {"[::]", "[::1]"}}) {
    if (check.target.compare(at, any.size(), any) == 0) check.target.replace(at, any.size(), own);
  }
}

bool is_http_token(const std::string& text) {
  return !text.empty() && text.size() <= 128 &&
         lower_case(text).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") ==
             std::string::npos;
}

std::optional<Error> problem_with_request(const GroupCheck& check) {
  if (!check.method.empty() && !is_http_token(check.method)) {
    return invalid_option("check.method", "found '" + shown(check.method) +
                                              "'; allowed: a method, such as HEAD or POST");
  }
  std::size_t bytes = check.method.size() + check.body.size();
  for (const auto& [name, value] : check.headers) {
    bytes += name.size() + value.size() + 4;
    if (is_http_token(name) && value.find_first_of("\r\n") == std::string::npos) continue;
    return invalid_option(
        "check.headers",
        "found '" + shown(name) +
            "'; allowed: a name of letters, digits and '-', with a value of one line");
  }
  if (bytes > 0 && check.type != CheckType::http) {
    return invalid_option("check", "only a check by HTTP has a method, headers and a body");
  }
  if (bytes <= check_request_bytes_max) return std::nullopt;
  return invalid_option("check", "its headers and body are too long; allowed: 2048 bytes in all");
}

}  // namespace

/// As those of clients of groups are, and commands besides.
std::optional<Error> problem_with_check(const GroupCheck& check, Duration ttl, bool has_port) {
  GroupCheck plain = check;
  const bool is_too_long = check.target.size() > check_target_bytes_max;
  if (check.type == CheckType::command) {
    if (check.target.empty() || is_too_long) {
      return invalid_option("check.target",
                            "allowed: a command line of 1 to 512 bytes, as /bin/sh takes it");
    }
    plain.type = CheckType::tcp;
    plain.target = "command:1";
  }
  if (is_too_long) return invalid_option("check.target", "allowed: at most 512 bytes");
  if (auto problem = problem_with_request(check)) return problem;
  normalize_target(plain);
  // What is left of a password with a '/' in it must not get into a message.
  if (plain.target.contains('@') && !target_of(plain, {"service", 1})) {
    plain.target.erase(authority_at(plain.target)).append("...@");
  }
  const auto checked = checked_service_check(plain, "service:1", ttl);
  if (!checked) return checked.error();
  if (check.type == CheckType::none) return std::nullopt;
  if (ttl > Duration::zero()) {
    return invalid_option("ttl", "it cannot be combined with a check; give only one of them");
  }
  if (member::names_host(plain.target) || has_port) return std::nullopt;
  return invalid_option("check.target",
                        "there is nothing to check: give a target, or a port for the service");
}

std::optional<member::ClientTarget> target_of(GroupCheck check, const HostPort& service) {
  if (check.type == CheckType::command) return member::ClientTarget();
  normalize_target(check);
  const auto checked = checked_service_check(check, to_text(service), {});
  auto target = checked ? member::parse_target(*checked) : std::nullopt;
  if (!target) return std::nullopt;
  target->status = check.status;
  target->method = std::move(check.method);
  target->headers = std::move(check.headers);
  target->body = std::move(check.body);
  return target;
}

}  // namespace rollcall::runtime
