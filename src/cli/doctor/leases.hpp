// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "cli/doctor/judgement.hpp"

namespace rollcall::cli::doctor {

/// Adds a warning if leases were lost in the last hour, other than by an operator's command.
void judge_losses(const std::vector<LossFacts>& losses, std::vector<Finding>& findings);

}  // namespace rollcall::cli::doctor
