// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/terminal/commands.hpp"

namespace rollcall::terminal {

/// `completion` and `man`, made from all commands of the program, those that are added later, too.
void add_tree_commands(CLI::App& program, Invocation& invocation);

}  // namespace rollcall::terminal
