// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace rollcall::terminal {

/// What one run of the program said and how it ended.
struct Result {
  int status = 0;
  std::string out;
  std::string err;
};

/// Runs `PROGRAM WORDS…` in this process; the program is what its main() calls.
inline Result run_words(int (*program)(int, const char* const*), std::vector<std::string> words) {
  words.insert(words.begin(), "program");
  std::vector<const char*> arguments;
  for (const std::string& word : words) arguments.push_back(word.c_str());
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  Result result;
  result.status = program(static_cast<int>(arguments.size()), arguments.data());
  result.out = testing::internal::GetCapturedStdout();
  result.err = testing::internal::GetCapturedStderr();
  return result;
}

}  // namespace rollcall::terminal
