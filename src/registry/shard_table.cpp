// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "registry/shard_table.hpp"

#include <algorithm>
#include <functional>
#include <queue>
#include <utility>

#include "registry/mutants.hpp"

namespace rollcall::registry {

ShardTable::ShardTable(std::uint32_t count) : shards_(count) {
  for (std::uint32_t number = 0; number < count; ++number) free_.insert(free_.end(), number);
}

void ShardTable::add_worker(std::uint64_t worker, WorkerState state) {
  workers_[worker].state = state;
}

void ShardTable::remove_worker(std::uint64_t worker) {
  const std::set<std::uint32_t>& own = workers_.at(worker).shards;
  while (!own.empty()) take_away(*own.begin());
  workers_.erase(worker);
}

bool ShardTable::release(std::uint64_t worker, const Grant& grant) {
  if (grant.shard >= shards_.size()) return false;
  const Shard& shard = shards_[grant.shard];
  if (shard.owner != worker) return false;
  if (shard.token != grant.token && !is_mutant(SharingMutant::releases_any_token)) return false;
  take_away(grant.shard);
  return true;
}

bool ShardTable::set_state(std::uint64_t worker, WorkerState state) {
  Worker& found = workers_.at(worker);
  if (found.state == state || found.state == WorkerState::condemned) return false;
  found.state = state;
  if (state == WorkerState::active) return true;
  for (const std::uint32_t number : found.shards) ask(number);
  if (state == WorkerState::condemned && is_mutant(SharingMutant::timeout_moves)) {
    while (!found.shards.empty()) take_away(*found.shards.begin());
  }
  return true;
}

std::vector<std::uint32_t> ShardTable::next_asks() const {
  std::vector<const Worker*> fullest_first;
  for (const auto& [standing, worker] : workers_) {
    if (worker.state == WorkerState::active) fullest_first.push_back(&worker);
  }
  std::ranges::stable_sort(fullest_first, std::greater(), &Worker::kept);
  const std::size_t asks_max = std::max<std::size_t>(1, shards_.size() / 10);
  std::vector<std::uint32_t> asks;
  for (std::size_t rank = 0; rank < fullest_first.size(); ++rank) {
    const Worker& worker = *fullest_first[rank];
    if (worker.asked > 0) continue;
    // The remainder stays with the fullest workers, which spares moves.
    const std::size_t share = shards_.size() / fullest_first.size() +
                              (rank < shards_.size() % fullest_first.size() ? 1 : 0);
    auto next = worker.shards.rbegin();
    for (std::size_t kept = worker.kept(); kept > share && asks.size() < asks_max; --kept) {
      asks.push_back(*next++);
    }
  }
  return asks;
}

bool ShardTable::rebalance() {
  const std::vector<std::uint32_t> asks = next_asks();
  for (const std::uint32_t number : asks) ask(number);
  return !asks.empty();
}

void ShardTable::place(std::uint64_t token) {
  if (free_.empty()) return;
  using Load = std::pair<std::size_t, std::uint64_t>;  // shards kept, and the worker
  std::priority_queue<Load, std::vector<Load>, std::greater<>> emptiest;
  for (const auto& [standing, worker] : workers_) {
    if (worker.state == WorkerState::active) emptiest.emplace(worker.kept(), standing);
  }
  if (emptiest.empty()) return;
  std::map<std::uint64_t, std::size_t> gains;
  for (std::size_t left = free_.size(); left > 0; --left) {
    const auto [kept, standing] = emptiest.top();
    emptiest.pop();
    emptiest.emplace(kept + 1, standing);
    ++gains[standing];
  }
  // Each worker gets a run of neighbouring shards, which keeps a map readable.
  for (auto [standing, count] : gains) {
    for (; count > 0; --count) {
      const std::uint32_t number = free_.extract(free_.begin()).value();
      if (shards_[number].token != 0) ++moves_;
      shards_[number] = {.owner = standing, .token = token};
      workers_.at(standing).shards.insert(number);
    }
  }
}

void ShardTable::renumber(std::uint64_t token) {
  for (Shard& shard : shards_) shard.token = token;
}

bool ShardTable::restore(std::uint32_t number, const Shard& shard) {
  shards_[number] = shard;
  if (shard.owner == 0) return !shard.is_asked;
  const auto owner = workers_.find(shard.owner);
  if (owner == workers_.end()) return false;
  free_.erase(number);
  owner->second.shards.insert(number);
  if (shard.is_asked) ++owner->second.asked;
  return shard.token != 0 && (shard.is_asked || owner->second.state == WorkerState::active);
}

void ShardTable::ask(std::uint32_t number) {
  Shard& shard = shards_[number];
  if (!std::exchange(shard.is_asked, true)) ++workers_.at(shard.owner).asked;
}

void ShardTable::take_away(std::uint32_t number) {
  Shard& shard = shards_[number];
  Worker& owner = workers_.at(std::exchange(shard.owner, 0));
  if (std::exchange(shard.is_asked, false)) --owner.asked;
  owner.shards.erase(number);
  free_.insert(number);
}

}  // namespace rollcall::registry
