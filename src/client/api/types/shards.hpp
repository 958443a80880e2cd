// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/api/types/groups.hpp"
#include "rollcall/shards.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(ShardMap::WorkerState, active, draining, condemned);
BOOST_DESCRIBE_STRUCT(ShardMap::Worker, (), (id, address, meta, state, shards, asked, stuck_for));
BOOST_DESCRIBE_STRUCT(ShardMap::Shard, (), (shard, owner, token, is_asked));
BOOST_DESCRIBE_STRUCT(ShardMap, (), (group, view, workers, shards, stale_for));

}  // namespace rollcall

/// Groups with shards.
namespace rollcall::api {

ROLLCALL_API_FIELD(ShardMap::Worker::stuck_for, .name = "stuck_ms",
                   .help = "For how long it has been asked without releasing a shard.");
ROLLCALL_API_FIELD(ShardMap::Shard::owner, .help = "Empty if no worker is active.");
ROLLCALL_API_FIELD(ShardMap::Shard::is_asked, .name = "asked");
ROLLCALL_API_FIELD(ShardMap::stale_for, .name = "stale_ms");

struct ShardRelease {
  std::string id = {};
  std::vector<HeldShard> shards = {};
};
BOOST_DESCRIBE_STRUCT(ShardRelease, (), (id, shards));
ROLLCALL_API_FIELD(ShardRelease::id, .help = "The worker.", .is_required = true);
ROLLCALL_API_FIELD(ShardRelease::shards, .help = "Those with another owner or token are skipped.",
                   .is_required = true);

struct ShardSummary {
  std::string group = {};
  std::uint64_t view = 0;
  std::uint32_t shards = 0;
  std::uint32_t workers = 0;
  std::uint32_t condemned = 0;
  std::uint32_t unowned = 0;
  std::uint32_t asked = 0;
  Duration stuck_ms = {};
  std::uint64_t moves = 0;
  std::uint32_t draining = 0;
};
BOOST_DESCRIBE_STRUCT(ShardSummary, (),
                      (group, view, shards, workers, condemned, unowned, asked, stuck_ms, moves,
                       draining));
ROLLCALL_API_FIELD(ShardSummary::moves, .help = "Since the group was last empty.");

struct ShardSummaries {
  std::uint64_t count = 0;
  std::vector<ShardSummary> groups = {};
  std::optional<Freshness> freshness = {};
};
BOOST_DESCRIBE_STRUCT(ShardSummaries, (), (count, groups, freshness));
ROLLCALL_API_FIELD(ShardSummaries::freshness, .is_flat = true);

}  // namespace rollcall::api
