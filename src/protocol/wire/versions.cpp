// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/wire/versions.hpp"

#include <optional>

#include "base/numbers.hpp"
#include "base/releases.hpp"

namespace rollcall::wire {
namespace {}  // namespace

SpokenVersions parse_versions(std::string_view text) {
  const std::string_view range = text.substr(0, text.find(' '));
  const auto dash = range.find('-');
  const auto oldest = parse_number<std::uint8_t>(range.substr(0, dash));
  const auto latest =
      dash == std::string_view::npos ? oldest : parse_number<std::uint8_t>(range.substr(dash + 1));
  if (!oldest || !latest || *oldest > *latest) return {};
  SpokenVersions versions{.oldest = *oldest, .latest = *latest, .software = {}};
  if (range.size() < text.size()) versions.software = text.substr(range.size() + 1);
  return versions;
}

bool is_outdated(const SpokenVersions& versions) {
  return versions.latest < protocol_oldest || is_before_previous_release(versions.software);
}

}  // namespace rollcall::wire
