// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "system/terminal/program.hpp"

namespace rollcall::cli {

/// The command that a line such as `-cmd list_mem -port 8080` stands for (docs/coming-from.md).
/// Without a port, it asks the node of port 8080, unless there is a default agent. Any other line
/// is returned as it is.
terminal::Outcome<std::vector<std::string>> without_cmd_flag(
    const std::vector<std::string>& words, const std::function<bool()>& has_default_agent);

/// For a line that only another system understands, or that lacks the word `agent`: a failure whose
/// advice is the line to type. One system starts with no words at all, and NODE_ID in its
/// environment.
terminal::Outcome<void> refuse_foreign_line(const std::vector<std::string>& words,
                                            bool has_node_id = false);

}  // namespace rollcall::cli
