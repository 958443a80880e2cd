// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "system/terminal/command_tree.hpp"

/// Scripts with which shells complete commands, flags and the words that flags allow. They ask no
/// agent, and do not start the program.
namespace rollcall::terminal {

std::string bash_completion(const std::vector<CommandNote>& commands);
std::string zsh_completion(const std::vector<CommandNote>& commands);
std::string fish_completion(const std::vector<CommandNote>& commands);

}  // namespace rollcall::terminal
