// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/prng.hpp"
#include "client/election/shard_ledger.hpp"

namespace rollcall::sim::agreement {

/// What a program does with its shards: the guide's loop over take(), or the functions of
/// run_shards.
class ShardProgram {
 public:
  struct Habits {
    bool has_functions = false;
    /// A load takes between three quarters of this and all of it.
    Duration load_time{};
    /// The work on this shard always throws. A loop then gives it up.
    std::optional<std::uint32_t> poison = {};
    /// That the load of any other shard throws.
    double failure_chance = 0;
  };
  using Tokens = election::ShardLedger::Tokens;

  ShardProgram(const Habits& habits, std::uint64_t seed) : habits_(habits), prng_(seed) {}

  /// Returns the shards that it has worked on.
  Tokens step(election::ShardLedger& ledger, Instant now) {
    return habits_.has_functions ? run_functions(ledger, now) : run_loop(ledger, now);
  }

  int poison_attempts = 0;

 private:
  struct Loaded {
    std::uint64_t token = 0;
    Instant ready_at{};
    bool is_stopped = false;
  };

  Loaded load(const ShardEvent& gain, Instant now) {
    return {gain.token, now + prng_.between(habits_.load_time * 3 / 4, habits_.load_time)};
  }
  bool load_throws(std::uint32_t shard) {
    if (shard != habits_.poison) return prng_.chance(habits_.failure_chance);
    ++poison_attempts;
    return true;
  }

  /// It handles all events of one take() before it does anything else.
  Tokens run_loop(election::ShardLedger& ledger, Instant now) {
    if (!handle_events(ledger, now)) return {};
    Tokens worked;
    do {
      std::ranges::move(ledger.take(now), std::back_inserter(events_));
      worked.clear();
      for (const auto& [shard, one] : loaded_) {
        if (ledger.show_token(shard, now) == one.token) worked[shard] = one.token;
      }
    } while (handle_events(ledger, now) && ledger.has_events(now));
    std::erase_if(worked, [&](const auto& one) { return !loaded_.contains(one.first); });
    return worked;
  }

  /// False while it loads.
  bool handle_events(election::ShardLedger& ledger, Instant now) {
    for (; !events_.empty(); events_.pop_front()) {
      const ShardEvent& event = events_.front();
      loaded_.erase(event.shard);
      if (event.type == ShardEvent::Type::asked) ledger.release(event.shard, event.token, now);
      if (event.type != ShardEvent::Type::gained) continue;
      const Loaded loading = loading_ ? *std::exchange(loading_, std::nullopt) : load(event, now);
      if (now < loading.ready_at) {
        loading_ = loading;
        return false;
      }
      if (load_throws(event.shard)) {
        ledger.release(event.shard, event.token, now);
      } else {
        loaded_[event.shard] = loading;
      }
    }
    return true;
  }

  /// A function cannot stop while it loads.
  Tokens run_functions(election::ShardLedger& ledger, Instant now) {
    for (const ShardEvent& event : ledger.take(now)) {
      if (event.type == ShardEvent::Type::gained) {
        ledger.begin_work(event.shard, event.token, now);
        loaded_[event.shard] = load(event, now);
      } else if (loaded_.contains(event.shard)) {
        loaded_[event.shard].is_stopped = true;
      }
    }
    Tokens worked;
    for (auto next = loaded_.begin(); next != loaded_.end();) {
      auto& [shard, one] = *next;
      const bool has_loaded = one.ready_at != Instant() && one.ready_at <= now;
      if (has_loaded) one.ready_at = {};
      const bool has_thrown = has_loaded && load_throws(shard);
      const bool is_ready = one.ready_at == Instant();
      if (is_ready &&
          (has_thrown || one.is_stopped || ledger.show_token(shard, now) != one.token)) {
        ledger.end_work(shard, now);
        next = loaded_.erase(next);
        continue;
      }
      if (is_ready) worked[shard] = one.token;
      ++next;
    }
    return worked;
  }

  Habits habits_;
  Prng prng_;
  std::map<std::uint32_t, Loaded> loaded_;
  std::deque<ShardEvent> events_;
  std::optional<Loaded> loading_;
};

}  // namespace rollcall::sim::agreement
