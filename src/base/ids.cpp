// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/ids.hpp"

#include <system_error>

#include "base/letters.hpp"
#include "base/numbers.hpp"

namespace rollcall {

std::string hex_text(std::uint64_t word) {
  std::string text(16, '0');
  for (auto at = text.rbegin(); word != 0; ++at, word >>= 4U) *at = hex_digits[word & 0xFU];
  return text;
}

std::string to_text(const LifeId& id) {
  std::string text(32, '0');
  for (std::size_t i = 0; i < 16; ++i) {
    text[15 - i] = hex_digits[(id.high >> (4 * i)) & 0xFU];
    text[31 - i] = hex_digits[(id.low >> (4 * i)) & 0xFU];
  }
  return text;
}

std::optional<LifeId> parse_life_id(std::string_view text) {
  constexpr std::size_t word_digits = 16;
  if (text.size() != 2 * word_digits) return std::nullopt;
  LifeId id;
  id.high = parse_number<std::uint64_t>(text.substr(0, word_digits), 16).value_or(0);
  id.low = parse_number<std::uint64_t>(text.substr(word_digits), 16).value_or(0);
  return to_text(id) == text ? std::optional(id) : std::nullopt;
}

}  // namespace rollcall
