// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/shard_service.hpp"

#include <algorithm>
#include <utility>

#include "embedded/lease_server/refusal_texts.hpp"
#include "embedded/runtime/embedding/groups_copies.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"

namespace rollcall::runtime {
namespace {

using registry::ShardTable;

static_assert(static_cast<int>(ShardMap::WorkerState::draining) ==
                  static_cast<int>(registry::WorkerState::draining) &&
              static_cast<int>(ShardMap::WorkerState::condemned) ==
                  static_cast<int>(registry::WorkerState::condemned));

Duration stuck_time(const AgreementLoop& loop, const registry::Group& group, std::uint64_t worker) {
  const Instant since = loop.agreement().stuck_since(group.name(), worker);
  return since == never ? Duration::zero() : io::current_instant() - since;
}

void fill_shard_map(ShardMap& map, const registry::Group& group, const AgreementLoop& loop) {
  map.shards.resize(group.terms().shards);
  for (std::uint32_t number = 0; number < map.shards.size(); ++number) {
    map.shards[number].shard = number;
  }
  if (group.shards() == nullptr) return;
  for (const auto& [standing, worker] : group.shards()->workers()) {
    GroupMemberSpec spec =
        to_public(group.members().at(standing), group.name(), loop.registry()).spec;
    for (const std::uint32_t number : worker.shards) {
      const ShardTable::Shard& shard = group.shards()->shards()[number];
      map.shards[number] = {number, spec.id, shard.token, shard.is_asked};
    }
    map.workers.push_back({.id = std::move(spec.id),
                           .address = std::move(spec.address),
                           .meta = std::move(spec.meta),
                           .state = static_cast<ShardMap::WorkerState>(worker.state),
                           .shards = static_cast<std::uint32_t>(worker.shards.size()),
                           .asked = static_cast<std::uint32_t>(worker.asked),
                           .stuck_for = stuck_time(loop, group, standing)});
  }
  std::ranges::sort(map.workers, {}, &ShardMap::Worker::id);
}

ShardSummary summarise_shards(const registry::Group& group, const AgreementLoop& loop) {
  ShardSummary summary{.group = group.name(),
                       .view = group.number(),
                       .count = group.terms().shards,
                       .workers = static_cast<std::uint32_t>(group.size()),
                       .unowned = group.terms().shards};
  if (group.shards() == nullptr) return summary;
  summary.unowned = static_cast<std::uint32_t>(group.shards()->unowned());
  summary.moves = group.shards()->moves();
  for (const auto& [standing, worker] : group.shards()->workers()) {
    if (worker.state == registry::WorkerState::condemned) ++summary.condemned;
    if (worker.state == registry::WorkerState::draining) ++summary.draining;
    summary.asked += static_cast<std::uint32_t>(worker.asked);
    summary.stuck_for = std::max(summary.stuck_for, stuck_time(loop, group, standing));
  }
  return summary;
}

}  // namespace

void ShardService::map(const std::string& group, Consistency consistency, IfNone if_none,
                       Groups::Callback<ShardMap> done) const {
  const auto copy = [group, consistency, if_none](AgreementLoop& loop, const auto& answer) {
    const registry::Group* const found = loop.registry().find(group);
    const bool is_none = found == nullptr || found->terms().shards == 0;
    if (auto doubt =
            is_none || found->is_empty() ? doubt_about_none(loop, consistency) : std::nullopt) {
      return answer(std::unexpected(*std::move(doubt)));
    }
    if (is_none && if_none == IfNone::refuse) {
      return answer(std::unexpected(found == nullptr ? missing_group(loop, group, consistency)
                                                     : lease_server::no_shards_error(group)));
    }
    ShardMap result{.group = group,
                    .view = found == nullptr ? 0 : found->number(),
                    .stale_for = age_of_read(loop, consistency)};
    if (found != nullptr) fill_shard_map(result, *found, loop);
    answer(std::move(result));
  };
  run_read(groups_.shared_loop(), {consistency, timeout_, subject_of(group)}, std::move(done),
           copy);
}

void ShardService::summaries(Groups::Callback<std::vector<ShardSummary>> done) const {
  const auto copy = [](AgreementLoop& loop, const auto& answer) {
    std::vector<ShardSummary> list;
    for (const std::string_view name : loop.registry().sharded_groups()) {
      list.push_back(summarise_shards(*loop.registry().find(name), loop));
    }
    answer(std::move(list));
  };
  run_read(groups_.shared_loop(), {Consistency::local, timeout_, cluster_subject}, std::move(done),
           copy);
}

}  // namespace rollcall::runtime
