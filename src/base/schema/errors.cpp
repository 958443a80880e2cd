// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/errors.hpp"

#include <array>

#include "base/service_name.hpp"
#include "base/text.hpp"

namespace rollcall {

std::optional<Error> name_error(std::string_view field, std::string_view name) {
  if (is_valid_name(name)) return std::nullopt;
  return invalid_option(field, "found '" + shown(name) + "'; allowed: " + std::string(name_rule));
}

std::optional<Error> group_name_error(std::string_view name) {
  if (is_valid_group_name(name)) return std::nullopt;
  return invalid_option("group",
                        "found '" + shown(name) + "'; allowed: " + std::string(group_name_rule));
}

std::optional<Error> service_name_error(std::string_view name) {
  if (is_valid_service_name(name)) return std::nullopt;
  return invalid_option("service",
                        "found '" + shown(name) + "'; allowed: " + std::string(service_name_rule));
}

std::string_view to_text(ErrorCode code) {
  constexpr auto words = std::to_array<std::string_view>(
      {"invalid-option", "address-in-use", "cannot-bind", "storage", "name-in-use", "join-failed",
       "timeout", "unknown-member", "not-allowed", "version-mismatch", "no-quorum", "overloaded",
       "gone", "frozen", "closed", "not-ready", "unreachable", "denied"});
  static_assert(words.size() == static_cast<std::size_t>(ErrorCode::denied) + 1);
  const auto place = static_cast<std::size_t>(code);
  return place < words.size() ? words[place] : "unknown";
}

}  // namespace rollcall
