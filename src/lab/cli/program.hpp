// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace rollcall::lab::cli {

/// The program `rollcall-lab`, which `rollcall` starts for the commands that need a simulator, so
/// that agents do not carry one.
int run_rollcall_lab(int argc, const char* const* argv);

}  // namespace rollcall::lab::cli
