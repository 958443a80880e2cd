// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/terminal/commands.hpp"

namespace rollcall::cli {

/// `completion` and `man`, made from all commands of the program, those that are added later, too.
void add_tree_commands(CLI::App& program, Invocation& invocation);

}  // namespace rollcall::cli
