// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "system/terminal/command_tree.hpp"

namespace rollcall::terminal {

/// The manual page with all commands, for man(1).
///
/// Source: groff_man(7).
std::string manual_page(const std::vector<CommandNote>& commands);

}  // namespace rollcall::terminal
