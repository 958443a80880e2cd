// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/samples.hpp"
#include "client_process_test.hpp"

namespace rollcall::sim::agreement {

/// A program with one client. It takes turns at a leadership and some locks, works on shards, and
/// watches the groups as a router does.
class BusyProgram {
 public:
  static constexpr std::uint32_t shard_count = 8;

  struct Options {
    std::vector<std::size_t> agents;
    std::uint64_t seed = 0;
    Duration ttl{};
    /// Of leaderships and locks. Without any, the program only watches.
    std::size_t turn_count = 0;
  };
  /// The shards are the first pieces, and the leadership and locks follow.
  struct Work {
    std::size_t piece = 0;
    std::uint64_t token = 0;
  };

  BusyProgram(LogScript& script, const Options& options)
      : client(script, options.agents, options.seed),
        prng_(options.seed),
        ttl_(options.ttl) {
    client.stream.watch_groups();
    if (options.turn_count == 0) return;
    leases_.push_back(stand({.group = "billing/partitions",
                             .needs_turn = false,
                             .shards = shard_count,
                             .balance_after = 1s}));
    leases_.push_back(stand({.group = std::string(leased_group)}));
    while (leases_.size() <= options.turn_count) {
      leases_.push_back(
          stand({.group = "orders/" + std::to_string(leases_.size()), .leads_once = true}));
    }
  }

  void step() {
    client.step();
    work_.clear();
    for (std::size_t place = 0; place < leases_.size(); ++place) {
      Lease& lease = leases_[place];
      const std::uint64_t token = lease.candidacy->show_token(now());
      const bool is_lost = lease.token != 0 && token != lease.token;
      if (is_lost) lost_at = now();
      lease.token = token;
      if (token != 0 && lease.ends_at == never) lease.ends_at = now() + prng_.between({}, 25s);
      if (lease.ends_at <= now() || (is_lost && lease.candidacy->options().leads_once)) {
        lease.candidacy->resign(now());
        lease = stand(lease.candidacy->options());
      } else if (place == 0) {
        work_on_shards(lease.candidacy->ledger());
      } else if (token != 0) {
        work_.push_back({shard_count + place - 1, token});
      }
    }
  }

  /// What it did in the latest step.
  [[nodiscard]] const std::vector<Work>& work() const { return work_; }

  ClientProcess client;
  /// When it last lost a lease that it was working under.
  Instant lost_at{};
  bool is_dead = false;

 private:
  struct Lease {
    std::shared_ptr<election::Candidacy> candidacy;
    std::uint64_t token = 0;
    Instant ends_at = never;
  };

  [[nodiscard]] Instant now() const { return client.link.world.now(); }

  Lease stand(CandidateOptions options) {
    options.id = sample::client_id(prng_.next());
    options.ttl = ttl_;
    return {client.stand(std::move(options))};
  }

  void work_on_shards(election::ShardLedger& ledger) {
    for (const ShardEvent& event : take_all(ledger, now())) {
      if (event.type == ShardEvent::Type::asked) ledger.release(event.shard, event.token, now());
    }
    for (std::uint32_t shard = 0; shard < shard_count; ++shard) {
      if (const std::uint64_t token = ledger.show_token(shard, now()))
        work_.push_back({shard, token});
    }
  }

  Prng prng_;
  Duration ttl_;
  std::vector<Lease> leases_;
  std::vector<Work> work_;
};

}  // namespace rollcall::sim::agreement
