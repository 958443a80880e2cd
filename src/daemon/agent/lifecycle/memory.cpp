// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/lifecycle/memory.hpp"

#include <malloc.h>

#include "embedded/runtime/storage/database.hpp"

namespace rollcall::agent {

void prefer_little_memory() {
  constexpr int threshold = 128 << 10;
  runtime::Database::prefer_little_memory();
  mallopt(M_ARENA_MAX, 1);
  mallopt(M_MMAP_THRESHOLD, threshold);
  mallopt(M_TRIM_THRESHOLD, threshold);
}

void release_free_memory() {
  malloc_trim(0);
}

}  // namespace rollcall::agent
