// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/releases.hpp"

#include <optional>
#include <utility>

#include "base/numbers.hpp"
#include "base/version.hpp"

namespace rollcall {
namespace {

/// The major and the minor number. A patch release changes nothing that members must agree on.
std::optional<std::pair<unsigned, unsigned>> parse_release(std::string_view text) {
  const auto major = take_number<unsigned>(text);
  const auto minor =
      text.starts_with('.') ? leading_number<unsigned>(text.substr(1)) : std::nullopt;
  if (!major || !minor) return std::nullopt;
  return std::pair(*major, *minor);
}

}  // namespace

bool is_before_previous_release(std::string_view version) {
  const auto release = parse_release(version);
  return release && release < parse_release(previous_release);
}

std::string outdated_text(std::string_view who, std::string_view version) {
  const std::string runs =
      parse_release(version) ? std::string(version) : "before " + std::string(previous_release);
  return std::string(who) + " runs rollcall " + runs + ", which cannot work beside " +
         std::string(rollcall::version());
}

}  // namespace rollcall
