// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/numbers.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"

namespace rollcall::terminal {

/// A check of a flag's value: a whole number within bounds, said in words where it is none.
inline auto whole_number(std::uint64_t least, std::uint64_t most) {
  return [least, most](const std::string& text) -> std::string {
    const auto number = parse_number<std::uint64_t>(text);
    const bool valid = number && *number >= least && *number <= most;
    return valid ? ""
                 : "'" + text + "' is not a whole number from " + std::to_string(least) + " to " +
                       std::to_string(most);
  };
}

/// A check of a flag's value: one of these words.
inline auto one_of(std::vector<std::string> words) {
  return [words = std::move(words)](const std::string& text) -> std::string {
    if (std::ranges::find(words, text) != words.end()) return "";
    return "'" + text + "' is not one of " + joined(words);
  };
}

/// A check of a flag's value: a name of a member, a client or a cluster.
inline std::string check_name(const std::string& name) {
  return is_valid_name(name) ? "" : "'" + name + "' is not a valid name: " + std::string(name_rule);
}

/// A check of a flag's value: the name of a group.
inline std::string check_group_name(const std::string& name) {
  if (is_valid_group_name(name)) return "";
  return "'" + name + "' is not a valid name: " + std::string(group_name_rule);
}

/// A check of a flag's value: KEY=VALUE.
inline std::string check_pair(const std::string& text) {
  const std::size_t equals = text.find('=');
  return equals != std::string::npos && equals > 0 ? "" : "'" + text + "' is not KEY=VALUE";
}

/// A check of a flag's value: a duration.
inline std::string check_duration(const std::string& text) {
  return parse_duration(text) ? "" : "'" + text + "' is not a duration, such as 500ms, 10s or 2m";
}

}  // namespace rollcall::terminal
