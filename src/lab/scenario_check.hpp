// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/documents/problem.hpp"
#include "lab/scenario.hpp"

namespace rollcall::lab {

/// What cannot be in a scenario whose every value can: members that do not exist, more crashes
/// than members, faults after the end, bounds that nothing can meet or that nothing asks about.
[[nodiscard]] documents::Problems check_scenario(const Scenario& scenario);

}  // namespace rollcall::lab
