// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <bit>
#include <concepts>
#include <cstddef>
#include <cstring>

#include "base/byte_order.hpp"

/// Bytes as libsodium takes them, and numbers as they stand in them.
namespace rollcall::seal {

inline unsigned char* raw(std::byte* at) {
  return reinterpret_cast<unsigned char*>(at);
}
inline const unsigned char* raw(const std::byte* at) {
  return reinterpret_cast<const unsigned char*>(at);
}

template <std::unsigned_integral Word>
void put(std::byte* at, Word word) {
  const Word stored = in_order<std::endian::little>(word);
  std::memcpy(at, &stored, sizeof stored);
}

template <std::unsigned_integral Word>
Word get(const std::byte* at) {
  Word stored;
  std::memcpy(&stored, at, sizeof stored);
  return in_order<std::endian::little>(stored);
}

}  // namespace rollcall::seal
