// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>
#include <system_error>

/// Numbers in text. Blanks, a '+' and a prefix such as "0x" are no part of one.
namespace rollcall {

/// Takes the number at the beginning away from the text. Empty, and the text stays, if there is
/// none or it does not fit the type. `base` is for whole numbers.
template <class Number>
  requires std::integral<Number> || std::floating_point<Number>
std::optional<Number> take_number(std::string_view& text, [[maybe_unused]] int base = 10) {
  Number number{};
  std::from_chars_result read{};
  if constexpr (std::integral<Number>) {
    read = std::from_chars(text.begin(), text.end(), number, base);
  } else {
    read = std::from_chars(text.begin(), text.end(), number);
  }
  if (read.ec != std::errc()) return std::nullopt;
  text = {read.ptr, text.end()};
  return number;
}

/// The number at the beginning, whatever follows it.
template <class Number>
std::optional<Number> leading_number(std::string_view text, int base = 10) {
  return take_number<Number>(text, base);
}

/// Empty unless the whole text is one number.
template <class Number>
std::optional<Number> parse_number(std::string_view text, int base = 10) {
  const auto number = take_number<Number>(text, base);
  return text.empty() ? number : std::nullopt;
}

}  // namespace rollcall
