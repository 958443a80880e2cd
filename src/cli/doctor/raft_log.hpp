// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/doctor/judgement.hpp"

namespace rollcall::cli::doctor {

/// Adds a finding for a fork, for members that cannot follow the log, for limits that are near, and
/// for voters that are too far apart.
void judge_raft_log(const AgentFacts& agent, std::vector<Finding>& findings);

}  // namespace rollcall::cli::doctor
