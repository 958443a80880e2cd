// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <ranges>
#include <string>
#include <string_view>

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

/// "1 member", "2 members". Without `many`, an "s" is added to `one`.
template <std::integral Number>
std::string counted(Number number, std::string_view one, std::string_view many = {}) {
  std::string text = std::to_string(number) + ' ';
  if (number == 1) return text.append(one);
  return many.empty() ? text.append(one).append("s") : text.append(many);
}

}  // namespace rollcall
