// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/terminal/commands.hpp"

/// The commands of `rollcall-lab`.
namespace rollcall::lab::cli {

void add_simulate_commands(CLI::App& program, terminal::Invocation& invocation);  // simulate
void add_plan_command(CLI::App& program, terminal::Invocation& invocation);       // plan

}  // namespace rollcall::lab::cli
