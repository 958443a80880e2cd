// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdlib>
#include <string>

#include "base/text.hpp"

namespace rollcall {

/// The program `rollcall` that the process tests run: that of this build, or the one that the
/// environment names, so that one build of the tests also tries the program of a sanitizer's build.
inline std::string program_under_test() {
  const char* other = std::getenv("PROGRAM_UNDER_TEST");
  return other != nullptr ? other : ROLLCALL_BINARY;
}

/// The same for a shell's command line. Its path may contain spaces.
inline std::string program_for_shell() {
  return shell_word(program_under_test());
}

}  // namespace rollcall
