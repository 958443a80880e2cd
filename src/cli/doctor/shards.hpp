// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "cli/doctor/judgement.hpp"

namespace rollcall::cli::doctor {

/// Adds findings for shards that have no owner or do not move; none if no group has shards.
void judge_shards(const std::vector<ShardFacts>& groups, std::vector<Finding>& findings);

}  // namespace rollcall::cli::doctor
