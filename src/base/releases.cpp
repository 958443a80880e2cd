// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/releases.hpp"

#include <charconv>
#include <optional>
#include <utility>

#include "base/version.hpp"

namespace rollcall {
namespace {

/// The major and the minor number. A patch release changes nothing that members must agree on.
std::optional<std::pair<unsigned, unsigned>> parse_release(std::string_view text) {
  std::pair<unsigned, unsigned> release;
  const char* const end = text.data() + text.size();
  const auto major = std::from_chars(text.data(), end, release.first);
  if (major.ec != std::errc() || major.ptr == end || *major.ptr != '.') return std::nullopt;
  if (std::from_chars(major.ptr + 1, end, release.second).ec != std::errc()) return std::nullopt;
  return release;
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
