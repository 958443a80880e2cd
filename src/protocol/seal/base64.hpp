// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

/// Base64 with padding, as keys and signatures are written in files.
namespace rollcall::seal {

std::string to_base64(std::span<const std::byte> bytes);

/// Returns how many bytes it has written. Empty unless the text is exactly what to_base64() gives,
/// and its bytes fit.
std::optional<std::size_t> decode_base64(std::string_view text, std::span<std::byte> into);

/// Nothing unless the text is exactly what to_base64() gives for that many bytes.
template <std::size_t size>
std::optional<std::array<unsigned char, size>> from_base64(std::string_view text) {
  std::array<unsigned char, size> bytes{};
  if (decode_base64(text, std::as_writable_bytes(std::span(bytes))) != size) return std::nullopt;
  return bytes;
}

}  // namespace rollcall::seal
