// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// Parts of messages.
namespace rollcall {

/// "a, b, c". `text_of` makes the text of an item; it can be a pointer to a member.
template <std::ranges::input_range Items, typename TextOf = std::identity>
std::string joined(Items&& items, std::string_view between = ", ", TextOf text_of = {}) {
  std::string text;
  std::string_view before;
  for (const auto& item : items) {
    text += before;
    text += std::invoke(text_of, item);
    before = between;
  }
  return text;
}

/// For a reader of events whose index is from an earlier process.
inline constexpr std::string_view restart_gap_text =
    "the agent was restarted, so events may be missing";

/// How many names a sentence has at most, so that it does not grow with the cluster.
inline constexpr std::size_t named_max = 5;
/// "n1, n2, n3, n4, n5 and 7 others".
inline std::string first_few(const std::vector<std::string>& names,
                             std::string_view others = "others") {
  if (names.size() <= named_max) return joined(names);
  return joined(std::span(names).first(named_max)) + " and " +
         std::to_string(names.size() - named_max) + " " + std::string(others);
}

/// "1 member", "2 members". Without `many`, an "s" is added to `one`.
template <std::integral Number>
std::string counted(Number number, std::string_view one, std::string_view many = {}) {
  std::string text = std::to_string(number) + ' ';
  if (number == 1) return text.append(one);
  return many.empty() ? text.append(one).append("s") : text.append(many);
}

}  // namespace rollcall
