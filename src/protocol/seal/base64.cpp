// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/base64.hpp"

#include <algorithm>

#include <sodium.h>

#include "protocol/seal/little_endian.hpp"

namespace rollcall::seal {

std::string to_base64(std::span<const std::byte> bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  sodium_bin2base64(text.data(), text.size(), raw(bytes.data()), bytes.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  text.pop_back();  // the terminating zero
  return text;
}

std::optional<std::size_t> decode_base64(std::string_view text, std::span<std::byte> into) {
  // libsodium 1.0.18 reads every byte above 127 as '/', which makes a damaged key another key.
  const auto is_ascii = [](char letter) { return static_cast<unsigned char>(letter) < 128; };
  if (!std::ranges::all_of(text, is_ascii)) return std::nullopt;
  std::size_t size = 0;
  const int result = sodium_base642bin(raw(into.data()), into.size(), text.data(), text.size(),
                                       nullptr, &size, nullptr, sodium_base64_VARIANT_ORIGINAL);
  return result == 0 ? std::optional(size) : std::nullopt;
}

}  // namespace rollcall::seal
