// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/shard_table.hpp"

#include <algorithm>
#include <functional>
#include <queue>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "protocol/registry/mutants.hpp"

namespace rollcall::registry {

ShardTable::ShardTable(std::uint32_t count) : shards_(count) {
  ROLLCALL_CHECK(count > 0);
  for (std::uint32_t number = 0; number < count; ++number) free_.insert(free_.end(), number);
}

void ShardTable::use_version_6(std::string_view group) {
  seed_ = hash_bytes(group);
}

void ShardTable::add_worker(std::uint64_t worker, WorkerState state, std::uint64_t gave_up_in,
                            std::uint64_t replaces) {
  ROLLCALL_CHECK(worker != 0);
  ROLLCALL_CHECK(!workers_.contains(worker));
  workers_[worker] = {.state = state, .shards = {}, .gave_up_in = gave_up_in, .replaces = replaces};
}

void ShardTable::remove_worker(std::uint64_t worker) {
  const std::set<std::uint32_t>& own = workers_.at(worker).shards;
  if (has_version_6() && !own.empty()) {
    causes_.leaver = std::max(causes_.leaver, worker);
    const std::uint64_t replaced = workers_.at(worker).replaces;
    if (replaced != 0 && (causes_.replaced == 0 || replaced < causes_.replaced)) {
      causes_.replaced = replaced;
    }
  }
  while (!own.empty()) take_away(*own.begin());
  ROLLCALL_CHECK(workers_.at(worker).asked == 0);
  workers_.erase(worker);
}

bool ShardTable::release(std::uint64_t worker, const Grant& grant) {
  ROLLCALL_CHECK(workers_.contains(worker));
  if (grant.shard >= shards_.size()) return false;
  const Shard& shard = shards_[grant.shard];
  if (shard.owner != worker) return false;
  if (shard.token != grant.token && !is_mutant(SharingMutant::releases_any_token)) return false;
  if (has_version_6() && !shard.is_asked) causes_.giver = worker;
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

std::vector<std::uint64_t> ShardTable::ranked_workers() const {
  std::vector<std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>> ranks;
  for (const auto& [standing, worker] : workers_) {
    if (worker.state != WorkerState::active) continue;
    ranks.emplace_back(worker.gave_up_in, seed_ ? hash_combine(*seed_, standing) : 0, standing);
  }
  std::ranges::sort(ranks);
  std::vector<std::uint64_t> ranked;
  ranked.reserve(ranks.size());
  for (const auto& [gave_up_in, hash, standing] : ranks) ranked.push_back(standing);
  return ranked;
}

std::vector<std::uint32_t> ShardTable::in_order_of_asking(const Worker& worker) const {
  std::vector<std::uint32_t> numbers(worker.shards.rbegin(), worker.shards.rend());
  if (has_version_6()) {
    std::ranges::stable_sort(numbers, {}, [this](std::uint32_t one) { return shards_[one].token; });
  }
  return numbers;
}

std::vector<std::uint32_t> ShardTable::next_asks() const {
  std::vector<const Worker*> order;
  for (const std::uint64_t standing : ranked_workers()) order.push_back(&workers_.at(standing));
  // The remainder stays with the fullest workers, which spares moves. But if there is nothing else
  // to share, the oldest workers would then keep the shards of all groups.
  if (!has_version_6() || shards_.size() >= order.size()) {
    std::ranges::stable_sort(order, std::greater(), &Worker::kept);
  }
  const std::size_t asks_max = std::max<std::size_t>(1, shards_.size() / 10);
  std::vector<std::uint32_t> asks;
  for (std::size_t rank = 0; rank < order.size() && asks.size() < asks_max; ++rank) {
    const Worker& worker = *order[rank];
    const std::size_t share =
        shards_.size() / order.size() + (rank < shards_.size() % order.size() ? 1 : 0);
    if (worker.asked > 0 || worker.kept() <= share) continue;
    std::vector<std::uint32_t> surplus = in_order_of_asking(worker);
    surplus.resize(std::min(worker.kept() - share, asks_max - asks.size()));
    asks.insert(asks.end(), surplus.begin(), surplus.end());
  }
  return asks;
}

bool ShardTable::rebalance() {
  const std::vector<std::uint32_t> asks = next_asks();
  for (const std::uint32_t number : asks) ask(number);
  return !asks.empty();
}

std::vector<std::uint64_t> ShardTable::takers() const {
  std::vector<std::uint64_t> ranked = ranked_workers();
  if (causes_.giver != 0 && !ranked.empty()) {
    // The emptiest worker may be another that cannot serve it, or one that is about to crash.
    const auto order = [this](std::uint64_t one) {
      return std::pair(workers_.at(one).gave_up_in, one);
    };
    return {std::ranges::min(ranked, {}, order)};
  }
  const auto is_newer = [this](std::uint64_t worker) { return worker > causes_.replaced; };
  if (!std::ranges::all_of(ranked, is_newer)) std::erase_if(ranked, is_newer);
  return ranked;
}

void ShardTable::place(std::uint64_t token) {
  ROLLCALL_CHECK(token != 0);
  if (free_.empty()) return;
  if (causes_.giver != 0) workers_.at(causes_.giver).gave_up_in = token;
  const std::vector<std::uint64_t> takers = this->takers();
  const std::uint64_t leaver = std::exchange(causes_, {}).leaver;
  if (takers.empty()) return;
  using Load = std::pair<std::size_t, std::size_t>;  // shards kept, and the place in `takers`
  std::priority_queue<Load, std::vector<Load>, std::greater<>> emptiest;
  for (std::size_t rank = 0; rank < takers.size(); ++rank) {
    emptiest.emplace(workers_.at(takers[rank]).kept(), rank);
  }
  std::map<std::uint64_t, std::size_t> gains;
  for (std::size_t left = free_.size(); left > 0; --left) {
    const auto [kept, rank] = emptiest.top();
    emptiest.pop();
    emptiest.emplace(kept + 1, rank);
    ++gains[takers[rank]];
  }
  // Each worker gets a run of neighbouring shards, which keeps a map readable.
  for (auto [standing, count] : gains) {
    Worker& taker = workers_.at(standing);
    if (leaver != 0 && leaver < standing && count > taker.shards.size()) taker.replaces = leaver;
    for (; count > 0; --count) {
      const std::uint32_t number = free_.extract(free_.begin()).value();
      ROLLCALL_CHECK(shards_[number].owner == 0);
      ROLLCALL_CHECK(shards_[number].token <= token);
      if (shards_[number].token != 0) ++moves_;
      shards_[number] = {.owner = standing, .token = token};
      taker.shards.insert(number);
    }
  }
  ROLLCALL_CHECK(free_.empty());
}

void ShardTable::renumber(std::uint64_t token) {
  for (Shard& shard : shards_) {
    ROLLCALL_CHECK(shard.token < token);
    shard.token = token;
  }
}

bool ShardTable::restore(std::uint32_t number, const Shard& shard) {
  shards_[number] = shard;
  if (shard.owner == 0) {
    const auto is_active = [](const auto& one) { return one.second.state == WorkerState::active; };
    return !shard.is_asked && std::ranges::none_of(workers_, is_active);
  }
  const auto owner = workers_.find(shard.owner);
  if (owner == workers_.end()) return false;
  free_.erase(number);
  owner->second.shards.insert(number);
  if (shard.is_asked) ++owner->second.asked;
  return shard.token != 0 && (shard.is_asked || owner->second.state == WorkerState::active);
}

void ShardTable::check_invariants(std::uint64_t view) const {
  ROLLCALL_CHECK(causes_ == Causes());
  for (const std::uint32_t number : free_) {
    const Shard& shard = shards_.at(number);
    ROLLCALL_CHECK(shard.owner == 0 && !shard.is_asked && shard.token <= view);
  }
  std::size_t count = free_.size();
  for (const auto& [standing, worker] : workers_) {
    check_worker(standing, view);
    ROLLCALL_CHECK(worker.state != WorkerState::active || free_.empty());
    count += worker.shards.size();
  }
  ROLLCALL_CHECK(count == shards_.size());
}

void ShardTable::check_worker(std::uint64_t standing, std::uint64_t view) const {
  const Worker& worker = workers_.at(standing);
  std::size_t asked = 0;
  for (const std::uint32_t number : worker.shards) {
    const Shard& shard = shards_.at(number);
    ROLLCALL_CHECK(shard.owner == standing && shard.token != 0 && shard.token <= view);
    if (shard.is_asked) ++asked;
  }
  ROLLCALL_CHECK(asked == worker.asked);
  ROLLCALL_CHECK(worker.state == WorkerState::active || worker.kept() == 0);
  ROLLCALL_CHECK(worker.gave_up_in <= (has_version_6() ? view : 0));
  ROLLCALL_CHECK(worker.replaces < (has_version_6() ? standing : 1));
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
  ROLLCALL_CHECK(owner.asked <= owner.shards.size());
}

}  // namespace rollcall::registry
