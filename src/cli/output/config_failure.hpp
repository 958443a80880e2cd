// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "agent/config/config.hpp"
#include "terminal/failure.hpp"

namespace rollcall::cli {

/// All that is wrong with a configuration: the first problem in the message, the others below.
Failure failure_of(const agent::ConfigProblems& problems, const std::string& what);

}  // namespace rollcall::cli
