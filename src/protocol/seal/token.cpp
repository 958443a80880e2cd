// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/token.hpp"

#include <array>
#include <cstddef>

#include <sodium.h>

#include "base/check.hpp"

namespace rollcall::seal {
namespace {

constexpr std::size_t token_bytes = 32;
constexpr int variant = sodium_base64_VARIANT_URLSAFE_NO_PADDING;

}  // namespace

std::string new_token() {
  const bool is_ready = sodium_init() >= 0;
  ROLLCALL_CHECK(is_ready);
  std::array<unsigned char, token_bytes> secret{};
  randombytes_buf(secret.data(), secret.size());
  std::array<char, sodium_base64_ENCODED_LEN(token_bytes, variant)> text{};
  sodium_bin2base64(text.data(), text.size(), secret.data(), secret.size(), variant);
  return "rollcall_" + std::string(text.data());
}

std::string token_hash(std::string_view token) {
  std::array<unsigned char, crypto_hash_sha256_BYTES> hash{};
  crypto_hash_sha256(hash.data(), reinterpret_cast<const unsigned char*>(token.data()),
                     token.size());
  std::array<char, 2 * crypto_hash_sha256_BYTES + 1> text{};
  sodium_bin2hex(text.data(), text.size(), hash.data(), hash.size());
  return text.data();
}

bool is_same_token(std::string_view a, std::string_view b) {
  return a.size() == b.size() && sodium_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace rollcall::seal
