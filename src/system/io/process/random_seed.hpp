// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <charconv>
#include <cstdint>
#include <string>

#include <sys/random.h>

#include "base/check.hpp"

namespace rollcall {

/// From the kernel; for everything that must differ from process to process.
inline std::uint64_t random_seed() {
  std::uint64_t seed = 0;
  ROLLCALL_CHECK(::getrandom(&seed, sizeof seed, 0) == sizeof seed);
  return seed;
}

/// 64 random bits as at most 13 letters and digits.
inline std::string random_word() {
  constexpr int base = 36;
  std::array<char, 13> text{};
  return {text.data(), std::to_chars(text.begin(), text.end(), random_seed(), base).ptr};
}

}  // namespace rollcall
