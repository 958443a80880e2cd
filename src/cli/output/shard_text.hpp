// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/api/types/shards.hpp"
#include "system/terminal/table.hpp"

/// Groups with shards, as commands show them.
namespace rollcall::cli {

/// "0-5,9,12-14" for ascending numbers, and "-" for none. A long list ends in "and 30 more".
std::string ranges_text(const std::vector<std::uint32_t>& numbers);

/// Null if the group has no such worker.
const ShardMap::Worker* find_worker(const ShardMap& map, const std::string& id);

/// A row for each group.
std::string shard_groups_text(const api::ShardSummaries& list, terminal::Colours colours);
/// A row for each worker, and then a line for each thing that needs attention.
std::string workers_text(const ShardMap& map, terminal::Colours colours);
/// A row for each of these shards of the map.
std::string shards_text(const ShardMap& map, const std::vector<ShardMap::Shard>& shards,
                        terminal::Colours colours);

}  // namespace rollcall::cli
