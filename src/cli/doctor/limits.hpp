// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "cli/doctor/judgement.hpp"

namespace rollcall::cli::doctor {

/// Adds a finding for each limit of the groups or of the agent that is at least 80 % used.
void judge_limits(const AgentFacts& agent, std::vector<Finding>& findings);

}  // namespace rollcall::cli::doctor
