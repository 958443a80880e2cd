// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <sodium.h>

#include "protocol/seal/little_endian.hpp"

/// Keys and signatures as they are written in files.
namespace rollcall::seal {

inline std::string to_base64(std::span<const std::byte> bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  sodium_bin2base64(text.data(), text.size(), raw(bytes.data()), bytes.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  text.pop_back();  // the terminating zero
  return text;
}

/// Nothing unless the text is exactly what to_base64() gives for that many bytes.
template <std::size_t size>
std::optional<std::array<unsigned char, size>> from_base64(std::string_view text) {
  // libsodium 1.0.18 reads every byte above 127 as '/', which makes a damaged key another key.
  const auto is_ascii = [](char letter) { return static_cast<unsigned char>(letter) < 128; };
  if (!std::ranges::all_of(text, is_ascii)) return std::nullopt;
  std::array<unsigned char, size> bytes{};
  std::size_t read = 0;
  const int result = sodium_base642bin(bytes.data(), bytes.size(), text.data(), text.size(),
                                       nullptr, &read, nullptr, sodium_base64_VARIANT_ORIGINAL);
  if (result != 0 || read != size) return std::nullopt;
  return bytes;
}

}  // namespace rollcall::seal
