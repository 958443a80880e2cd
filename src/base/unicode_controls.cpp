// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/unicode_controls.hpp"

#include <cstddef>
#include <optional>

#include "base/letters.hpp"

namespace rollcall {
namespace {

struct UnicodeControl {
  unsigned code = 0;
  /// In UTF-8.
  std::size_t bytes = 0;
};

std::string json_escape(unsigned code) {
  std::string text = "\\u";
  for (unsigned bits = 16; bits > 0; bits -= 4) text += hex_digits[(code >> (bits - 4)) & 0xFU];
  return text;
}

std::optional<UnicodeControl> leading_control(std::string_view text) {
  const auto byte = [text](std::size_t at) -> unsigned {
    return at < text.size() ? static_cast<unsigned char>(text[at]) : 0U;
  };
  if (byte(0) == 0xC2 && byte(1) >= 0x80 && byte(1) < 0xA0) return UnicodeControl{byte(1), 2};
  if (byte(0) != 0xE2 || (byte(1) & 0xC0U) != 0x80 || (byte(2) & 0xC0U) != 0x80) return {};
  const unsigned code = 0x2000U | (byte(1) & 0x3FU) << 6U | (byte(2) & 0x3FU);
  const bool is_control = (code >= 0x2028 && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069);
  return is_control ? std::optional(UnicodeControl{code, 3}) : std::nullopt;
}

}  // namespace

std::string escape_unicode_controls(std::string_view text) {
  std::string safe;
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (const auto control = leading_control(text.substr(at))) {
      safe.append(text.substr(copied, at - copied)).append(json_escape(control->code));
      copied = at + control->bytes;
    }
  }
  return safe.append(text.substr(copied));
}

}  // namespace rollcall
