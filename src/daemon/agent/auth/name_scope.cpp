// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/auth/name_scope.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <utility>

#include "base/letters.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"

namespace rollcall::agent {
namespace {

bool has_prefix(const std::vector<std::string>& prefixes, std::string_view name) {
  return std::ranges::any_of(prefixes, [name](const auto& one) { return name.starts_with(one); });
}

bool has_prefix_in_any_case(const std::vector<std::string>& prefixes, std::string_view name) {
  return std::ranges::any_of(prefixes, [name](const std::string& one) {
    return equals_ignoring_case(name.substr(0, one.size()), one);
  });
}

/// A join of `auto` could end in any group.
bool is_system_name(NameKind kind, std::string_view name) {
  return name.starts_with("rollcall.") || name.starts_with("rollcall-") ||
         (kind == NameKind::group && (name == "auto" || name == "cluster"));
}

}  // namespace

bool NameScope::may_read(NameKind kind, std::string_view name) const {
  if (!is_limited()) return true;
  // The libraries read the second to find an agent that has a majority.
  if (kind == NameKind::group && (name == "cluster" || name == "rollcall.probe")) return true;
  const auto matches = kind == NameKind::service ? has_prefix_in_any_case : has_prefix;
  return matches(writable, name) || matches(readable, name);
}

bool NameScope::may_change(NameKind kind, std::string_view name) const {
  return !is_limited() || (has_prefix(writable, name) && !is_system_name(kind, name));
}

bool NameScope::includes(const NameScope& other) const {
  const auto is_writable = [this](const std::string& one) { return has_prefix(writable, one); };
  const auto is_readable = [&](const std::string& one) {
    return is_writable(one) || has_prefix(readable, one);
  };
  return !is_limited() || (other.is_limited() && std::ranges::all_of(other.writable, is_writable) &&
                           std::ranges::all_of(other.readable, is_readable));
}

std::optional<http::Problem> NameScope::objection(http::Access access, NameKind kind,
                                                  std::string_view name) const {
  const bool is_read = access == http::Access::reads;
  if (is_read ? may_read(kind, name) : may_change(kind, name)) return std::nullopt;
  constexpr std::array nouns = {"group", "service", "event", "query"};
  constexpr std::array verbs = {"change", "change", "send", "send"};
  const auto at = std::to_underlying(kind);
  return refusal(std::format("{} the {} '{}'{}", is_read ? "read" : verbs.at(at), nouns.at(at),
                             shown(name),
                             is_system_name(kind, name) ? ", whose name is reserved" : ""));
}

http::Problem NameScope::refusal(std::string_view action) const {
  const auto listed = [](const std::vector<std::string>& prefixes) {
    return "'" + joined(prefixes, "' or '") + "'";
  };
  std::string message =
      std::format("this token may not {}; it is limited to names that begin with {}", action,
                  listed(writable.empty() ? readable : writable));
  if (!writable.empty() && !readable.empty()) message += ", and for reading " + listed(readable);
  return {.status = 403,
          .code = "outside-prefix",
          .message = std::move(message),
          .field = "Authorization"};
}

}  // namespace rollcall::agent
