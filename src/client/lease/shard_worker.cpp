// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "base/ids.hpp"
#include "client/lease/seat.hpp"
#include "rollcall/shards.hpp"

namespace rollcall {
namespace {

using election::ShardLedger;

/// Does nothing in a forked child, which owns no shard.
void with_ledger(const Candidate& candidate,
                 const std::function<void(ShardLedger&, Instant)>& use) {
  if (lease::Seat* const seat = lease::Seat::of(candidate)) seat->use_ledger(use);
}

}  // namespace

std::map<std::uint32_t, std::uint64_t> ShardWorker::held() const {
  std::map<std::uint32_t, std::uint64_t> tokens;
  with_ledger(candidate_,
              [&](ShardLedger& ledger, Instant now) { tokens = ledger.show_held(now); });
  return tokens;
}

std::uint64_t ShardWorker::token(std::uint32_t shard) const {
  std::uint64_t found = 0;
  with_ledger(candidate_,
              [&](ShardLedger& ledger, Instant now) { found = ledger.show_token(shard, now); });
  return found;
}

std::expected<std::vector<ShardEvent>, Error> ShardWorker::take(std::chrono::nanoseconds timeout) {
  lease::Seat* const seat = lease::Seat::of(candidate_);
  if (seat == nullptr) return std::unexpected(lease::Seat::why_missing(candidate_));
  const Instant start = lease::lease_now();
  const Instant end = timeout < never - start ? start + timeout : never;
  for (;;) {
    const auto woken =
        seat->await_shard_events(std::min(end, lease::lease_now() + seat->progress_interval()));
    if (!woken) return std::unexpected(woken.error());
    std::vector<ShardEvent> events;
    seat->use_ledger([&](ShardLedger& ledger, Instant now) { events = ledger.take(now); });
    if (!events.empty() || lease::lease_now() >= end) return events;
  }
}

bool ShardWorker::release(std::uint32_t shard, std::uint64_t token) {
  bool is_released = false;
  with_ledger(candidate_, [&](ShardLedger& ledger, Instant now) {
    is_released = ledger.release(shard, token, now);
  });
  return is_released;
}

void ShardWorker::drain() {
  with_ledger(candidate_, [](ShardLedger& ledger, Instant) { ledger.drain(); });
}

std::uint32_t shard_of(std::string_view key, std::uint32_t count) {
  return static_cast<std::uint32_t>(hash_bytes(key) % std::max(count, 1U));
}

const ShardMap::Worker* ShardMap::owner_of(std::string_view key) const {
  if (shards.empty()) return nullptr;
  const std::string& id = shards[shard_of(key, static_cast<std::uint32_t>(shards.size()))].owner;
  const auto found = std::ranges::lower_bound(workers, id, {}, &Worker::id);
  return found != workers.end() && found->id == id ? &*found : nullptr;
}

}  // namespace rollcall
