// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "base/documents/problem.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::terminal {

/// Why `command` does nothing with the scenario in `file`: its first problem, and the others below
/// it. There is at least one.
Failure failure_of(const documents::Problems& problems, const std::string& file,
                   std::string command);

}  // namespace rollcall::terminal
