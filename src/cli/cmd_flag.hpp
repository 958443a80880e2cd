// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "terminal/program.hpp"

namespace rollcall::cli {

/// The command that a line such as `-cmd list_mem -port 8080` stands for (docs/coming-from.md).
/// Any other line is returned as it is.
Outcome<std::vector<std::string>> without_cmd_flag(const std::vector<std::string>& words);

}  // namespace rollcall::cli
