// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cli/program.hpp"
#include "system/terminal/test_run.hpp"

namespace rollcall::cli {

/// Runs `rollcall WORDS…` in this process.
inline terminal::Result run(std::vector<std::string> words) {
  return terminal::run_words(run_rollcall, std::move(words));
}

}  // namespace rollcall::cli
