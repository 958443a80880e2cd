// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/terminal/program.hpp"

namespace rollcall::cli {

/// Runs the command in `rollcall-lab`, which takes the place of this process: its output, its exit
/// code and what signals do to it are the command's. It is looked for beside this program's own
/// file, then through PATH.
///
/// Errors: returns only if it could not be started.
terminal::Outcome<int> run_in_lab_program(terminal::Line line);

}  // namespace rollcall::cli
