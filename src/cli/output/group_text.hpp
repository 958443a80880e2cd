// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "base/wall_time.hpp"
#include "cli/output/shown_pairs.hpp"
#include "client/api/types/groups.hpp"
#include "system/terminal/table.hpp"

/// The tables of groups and their members. A column that would be empty in every row is left out,
/// unless scripts may count on it.
namespace rollcall::cli {

std::string groups_text(const std::vector<api::GroupSummary>& groups, WallTime now,
                        terminal::Colours colours);
std::string group_members_text(const api::Group& group, const ShownPairs& meta, WallTime now,
                               terminal::Colours colours);

}  // namespace rollcall::cli
