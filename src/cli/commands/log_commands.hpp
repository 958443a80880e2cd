// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/terminal/commands.hpp"

/// The commands of the family `logs`, a file each.
namespace rollcall::cli {

void add_log_grep(CLI::App& family, terminal::Invocation& invocation);
void add_log_generate(CLI::App& family, terminal::Invocation& invocation);

}  // namespace rollcall::cli
