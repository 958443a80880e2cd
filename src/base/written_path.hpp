// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "base/text.hpp"
#include "base/trim.hpp"

namespace rollcall {

/// The rule that a path breaks if, taken literally, it is not what its author meant; else empty.
inline std::string_view broken_path_rule(std::string_view path) {
  constexpr std::array<std::string_view, 7> quotes = {"\"", "'", "“", "”", "„", "‘", "’"};
  if (path.empty()) return "a path";
  if (path.starts_with('~') || path.starts_with('$') || path.contains("/$") ||
      path.contains("${")) {
    return "a path written out in full, because ~ and variables are not expanded here";
  }
  if (std::ranges::any_of(quotes, [&](auto quote) { return path.starts_with(quote); })) {
    return "a path without these quotes, which would become part of its name";
  }
  if (trim(path) != path || path.starts_with("\u00A0") || path.ends_with("\u00A0") ||
      printable(path) != path) {
    return "a path without control characters, and without blanks at its ends";
  }
  return {};
}

}  // namespace rollcall
