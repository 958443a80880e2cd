// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "lab/cli/program.hpp"
#include "system/terminal/test_run.hpp"

namespace rollcall::lab::cli {

/// Runs `rollcall-lab COMMAND WORDS…` in this process.
inline terminal::Result run_command(const std::string& command, std::vector<std::string> words) {
  words.insert(words.begin(), command);
  return terminal::run_words(run_rollcall_lab, std::move(words));
}

}  // namespace rollcall::lab::cli
