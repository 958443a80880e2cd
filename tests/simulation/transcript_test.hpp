// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdlib>
#include <fstream>

namespace rollcall::sim {

/// The file that ROLLCALL_SIM_TRANSCRIPT names; null if that is not set.
inline std::ostream* requested_transcript() {
  const char* const path = std::getenv("ROLLCALL_SIM_TRANSCRIPT");
  if (path == nullptr) return nullptr;
  static std::ofstream file(path);
  return &file;
}

}  // namespace rollcall::sim
