// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

/// The lines of files with keys; '#' begins a comment line.
namespace rollcall::seal {

/// Takes the first line away from the text.
inline std::string_view take_line(std::string_view& text) {
  const std::size_t end = std::min(text.find('\n'), text.size());
  const std::string_view line = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return line;
}

/// Of a trimmed line.
inline bool is_comment(std::string_view line) {
  return line.empty() || line.starts_with('#');
}

}  // namespace rollcall::seal
