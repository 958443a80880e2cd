// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

/// The name of a group, which can be any text, as commands print it.
namespace rollcall::cli {

/// For a table or a sentence: printable, and in a shell's quotes if it has a space, a single quote
/// or a backslash.
std::string shown_group(const std::string& name);

/// For a command that the user may paste into a shell.
std::string group_argument(const std::string& name);

}  // namespace rollcall::cli
