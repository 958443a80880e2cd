// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/trim.hpp"

namespace rollcall {

/// The parts between separators; always one more than there are of these.
inline std::vector<std::string> split_at(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin <= text.size(); begin += parts.back().size() + 1) {
    parts.emplace_back(text.substr(begin, text.find(separator, begin) - begin));
  }
  return parts;
}

/// The same, with each part trimmed.
inline std::vector<std::string> split_list(std::string_view text, char separator) {
  std::vector<std::string> parts = split_at(text, separator);
  for (std::string& part : parts) part = std::string(trim(part));
  return parts;
}

}  // namespace rollcall
