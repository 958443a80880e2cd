// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <sys/random.h>

#include "base/check.hpp"

namespace rollcall {

/// From the kernel; for everything that must differ from process to process.
inline std::uint64_t random_seed() {
  std::uint64_t seed = 0;
  ROLLCALL_CHECK(::getrandom(&seed, sizeof seed, 0) == sizeof seed);
  return seed;
}

}  // namespace rollcall
