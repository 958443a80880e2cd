// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/samples.hpp"
#include "client_process_test.hpp"
#include "shard_program_test.hpp"
#include "thin_program_test.hpp"

namespace rollcall::sim::agreement {

/// A program with one client. It takes turns at a leadership and some locks, works on shards, and
/// watches the groups as a router does.
class BusyProgram {
 public:
  static constexpr std::uint32_t shard_count = 10;
  /// These two are for workers that stay.
  static constexpr Duration hand_over_time = 6s;
  static constexpr Duration balance_after = 7s;

  struct Options {
    std::vector<std::size_t> agents;
    std::uint64_t seed = 0;
    Duration ttl{};
    /// Of leaderships and locks. Without any, the program only watches.
    std::size_t turn_count = 0;
    ShardProgram::Habits habits = {};
    /// Otherwise the worker leaves now and then, and joins with a new id.
    bool stays_worker = false;
    Duration turn_progress_timeout{};
    Duration worker_progress_timeout{};
    /// It takes its turns and shards with `hold`. Only the first four options apply then.
    bool is_thin = false;
  };
  /// The shards are the first pieces, and the leadership and locks follow.
  struct Work {
    std::size_t piece = 0;
    std::uint64_t token = 0;
  };

  BusyProgram(LogScript& script, const Options& options)
      : client(script, options.agents, options.seed),
        shards(options.habits, options.seed + 1),
        prng_(options.seed),
        ttl_(options.ttl),
        stays_worker_(options.stays_worker) {
    client.stream.watch_groups();
    if (options.turn_count == 0) return;
    if (options.is_thin) {
      thin_.emplace(script, client.link, thin_options(options));
      return;
    }
    leases_.push_back(stand({.group = std::string(shard_group),
                             .needs_turn = false,
                             .shards = shard_count,
                             .hand_over_time = options.stays_worker ? hand_over_time : 30s,
                             .balance_after = options.stays_worker ? balance_after : 1s,
                             .progress_timeout = options.worker_progress_timeout}));
    leases_.push_back(stand(
        {.group = std::string(leased_group), .progress_timeout = options.turn_progress_timeout}));
    while (leases_.size() <= options.turn_count) {
      leases_.push_back(stand({.group = "orders/" + std::to_string(leases_.size()),
                               .leads_once = true,
                               .progress_timeout = options.turn_progress_timeout}));
    }
  }

  void step() {
    client.step();
    work_.clear();
    if (is_hung) return;
    if (thin_) return step_thin(*thin_);
    for (std::size_t place = 0; place < leases_.size(); ++place) {
      Lease& lease = leases_[place];
      const bool is_worker = place == 0;
      const std::uint64_t token =
          is_worker ? lease.candidacy->take_token(now()) : lease.candidacy->show_token(now());
      const bool is_lost = lease.token != 0 && token != lease.token;
      if (is_lost) lost_at = now();
      lease.token = token;
      if (token != 0 && lease.ends_at == never && !(is_worker && stays_worker_)) {
        lease.ends_at = now() + prng_.between({}, turn_time_max);
      }
      if (lease.ends_at <= now() || (is_lost && lease.candidacy->options().leads_once)) {
        lease.candidacy->resign(now());
        lease = stand(lease.candidacy->options());
      } else if (is_worker) {
        for (const auto& [shard, own] : shards.step(lease.candidacy->ledger(), now())) {
          work_.push_back({shard, own});
        }
      } else if (token != 0) {
        work_.push_back({shard_count + place - 1, token});
      }
    }
  }

  /// What it did in the latest step.
  [[nodiscard]] const std::vector<Work>& work() const { return work_; }
  /// The worker's comes first.
  [[nodiscard]] std::vector<registry::MemberName> entries() const {
    std::vector<registry::MemberName> names;
    for (const Lease& lease : leases_) {
      const CandidateOptions& options = lease.candidacy->options();
      names.push_back({options.group, options.id, lease.candidacy->election().incarnation()});
    }
    return names;
  }

  ClientProcess client;
  ShardProgram shards;
  Instant started_at = now();
  /// When it last lost a lease that it was working under.
  Instant lost_at{};
  bool is_dead = false;
  /// Its library goes on.
  bool is_hung = false;

 private:
  static constexpr std::string_view shard_group = "billing/partitions";
  static constexpr Duration turn_time_max = 25s;

  struct Lease {
    std::shared_ptr<election::Candidacy> candidacy;
    std::uint64_t token = 0;
    Instant ends_at = never;
  };

  [[nodiscard]] Instant now() const { return client.link.world.now(); }

  static ThinProgram::Options thin_options(const Options& options) {
    std::vector<ThinProgram::Wish> wishes = {
        {std::string(shard_group), {.shards = shard_count, .balance_after = 1s}},
        {std::string(leased_group)}};
    while (wishes.size() <= options.turn_count) {
      wishes.push_back({"orders/" + std::to_string(wishes.size())});
    }
    return {std::move(wishes), options.ttl, options.seed, turn_time_max};
  }
  void step_thin(ThinProgram& thin) {
    thin.step();
    lost_at = thin.lost_at;
    for (const auto& [wish, shard, token] : thin.work()) {
      work_.push_back({wish == 0 ? shard : shard_count + wish - 1, token});
    }
  }

  Lease stand(CandidateOptions options) {
    options.id = sample::client_id(prng_.next());
    options.ttl = ttl_;
    return {client.stand(std::move(options))};
  }

  Prng prng_;
  Duration ttl_;
  bool stays_worker_;
  std::vector<Lease> leases_;
  std::optional<ThinProgram> thin_;
  std::vector<Work> work_;
};

}  // namespace rollcall::sim::agreement
