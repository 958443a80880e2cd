// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/letters.hpp"

namespace rollcall {

/// Bytes as documents show them, two digits each.
inline std::string hex(Bytes bytes, std::string_view between = "") {
  std::string text;
  for (const std::byte byte : bytes) {
    const auto value = std::to_integer<unsigned>(byte);
    if (!text.empty()) text += between;
    text += hex_digits[value >> 4U];
    text += hex_digits[value & 0xFU];
  }
  return text;
}

}  // namespace rollcall
