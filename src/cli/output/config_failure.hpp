// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "daemon/agent/config/config.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// All that is wrong with a configuration: the first problem in the message, the others below.
terminal::Failure failure_of(const agent::ConfigProblems& problems, const std::string& what);

/// What an agent would make of these flags, without the environment. Errors: the first problem.
terminal::Outcome<agent::Config> config_of_flags(const std::vector<std::string>& flags,
                                                 const std::string& what, const std::string& todo);

}  // namespace rollcall::cli
