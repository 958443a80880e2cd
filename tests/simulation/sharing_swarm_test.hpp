// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "shard_pool_test.hpp"

namespace rollcall::sim::agreement {

/// A ShardPool under the kinds of faults that its seed draws.
class SharingSwarm {
 public:
  explicit SharingSwarm(std::uint64_t seed)
      : prng_(seed),
        options_(draw_options(seed)),
        pool_(options_) {}

  /// Returns what went wrong, or nothing.
  std::string run() {
    for (std::size_t count = 2 + prng_.below(4); count > 0; --count) start_worker();
    for (std::size_t count = options_.limit + 2; count > 0; --count) pool_.start_contender();
    pool_.run_for(prng_.between({}, ttl));
    const std::vector<Fault> faults = draw_faults();
    for (int round = 0; round < round_count; ++round) {
      do {
        std::invoke(faults[prng_.below(faults.size())], *this);
        pool_.run_for(prng_.between({}, prng_.chance(0.3) ? 2 * ttl : ttl / 4));
      } while (prng_.chance(0.7));
      world().heal();
      if (prng_.chance(0.6)) heal_programs();
    }
    heal_programs();
    // Late requests arrive within this time.
    pool_.run_for(2 * ttl);
    const bool recovers = pool_.run_until([this] { return has_recovered(); }, 20s);
    if (!pool_.objection.empty()) return pool_.objection;
    return recovers ? "" : "in the end, shards or places of the semaphore are not shared out";
  }

 private:
  using Fault = void (SharingSwarm::*)();
  using Program = ShardPool::Program;

  static constexpr Duration ttl = 1s;
  static constexpr int round_count = 4;

  ShardPool::Options draw_options(std::uint64_t seed) {
    return {.seed = seed,
            .terms = {.shards = 1 + static_cast<std::uint32_t>(prng_.below(24)),
                      .hand_over_time = prng_.between(100ms, 2 * ttl),
                      .balance_after = prng_.between({}, ttl / 2)},
            .ttl = ttl,
            .limit = 1 + static_cast<std::uint32_t>(prng_.below(3)),
            .agents_each = 1 + prng_.below(ShardPool::voter_count),
            .saving_time_max = prng_.between({}, 80ms),
            .tick = 10ms};
  }

  std::vector<Fault> draw_faults() {
    using Self = SharingSwarm;
    std::vector<Fault> faults = {
        &Self::kill,          &Self::replace,       &Self::pause,
        &Self::hang,          &Self::lose_messages, &Self::break_streams,
        &Self::fail_agent,    &Self::fail_leader,   &Self::remove,
        &Self::drain_briefly, &Self::start_worker,  &Self::release_stale_tokens};
    prng_.shuffle(std::span(faults));
    faults.resize(2 + prng_.below(faults.size() - 1));
    return faults;
  }

  WholeCluster& world() { return pool_.script.world; }
  Program& any_program() {
    for (;;) {
      Program& one = pool_.programs[prng_.below(pool_.programs.size())];
      if (one.is_running()) return one;
    }
  }
  LogProcess* any_agent() { return world().log(prng_.below(ShardPool::voter_count)); }

  /// Its id may be that of one that still runs.
  void start_worker() { pool_.start_worker(prng_.chance(0.3) ? id_named("twin") : ""); }
  void start_like(const Program& old) {
    if (old.has_shards) return start_worker();
    pool_.start_contender();
  }
  void kill() {
    Program& old = any_program();
    pool_.kill(old, /*has_witness=*/prng_.chance(0.5));
    start_like(old);
  }
  void replace() {
    Program& old = any_program();
    start_like(old);
    pool_.stop(old);
  }
  void pause() { any_program().paused_until = pool_.now() + prng_.between({}, 2 * ttl); }
  void hang() {
    any_program().never_releases = true;
    start_worker();
  }
  void lose_messages() {
    for (Program& one : pool_.programs)
      one.client.faults().mishap_chance = prng_.chance(0.7) ? 0.3 : 0.9;
  }
  void break_streams() {
    for (Program& one : pool_.programs) {
      one.client.faults().stream = static_cast<ClientFaults::Stream>(1 + prng_.below(3));
    }
  }
  void fail_agent() { fail(prng_.below(ShardPool::voter_count)); }
  void fail_leader() { fail(world().leader().value_or(0)); }
  void fail(std::size_t agent) { pool_.script.crash_pause_or_isolate(agent, prng_); }
  /// A holder of a semaphore that is removed may still work, as the manual says.
  void remove() {
    Program& one = any_program();
    LogProcess* const agent = any_agent();
    if (!one.has_shards || agent == nullptr) return;
    if (prng_.chance(0.5)) one.paused_until = pool_.now() + ttl / 4;  // it hears of that late
    const registry::MemberName name{std::string(ShardPool::shard_group), one.client.id()};
    using Reason = registry::Dismiss::Reason;
    agent->submit(registry::Dismiss{name, prng_.chance(0.5) ? Reason::remove : Reason::leave}, ttl,
                  [](const auto&) {});
  }
  /// As if releases of its shards' earlier grants had been on their way until now. The worker hears
  /// nothing meanwhile, and a new one could take the shards.
  void release_stale_tokens() {
    Program& one = any_program();
    one.paused_until = pool_.now() + ttl / 4;
    start_worker();
    pool_.run_for(30ms);
    registry::ReleaseShards release{std::string(ShardPool::shard_group), one.client.id(), {}};
    for (const auto& [shard, token] : one.believed) release.grants.push_back({shard, token - 1});
    if (LogProcess* const agent = any_agent()) agent->submit(release, ttl, [](const auto&) {});
  }
  void drain_briefly() {
    const registry::MemberName name = any_program().client.name();
    set_state(name, registry::WorkerState::draining);
    pool_.run_for(prng_.between({}, ttl / 4));
    set_state(name, registry::WorkerState::active);
  }
  void set_state(const registry::MemberName& name, registry::WorkerState state) {
    LogProcess* const agent = any_agent();
    if (agent != nullptr) agent->submit(registry::SetWorker{name, state}, ttl, [](const auto&) {});
  }

  void heal_programs() {
    for (Program& one : pool_.programs) {
      one.client.faults() = {};
      one.never_releases = false;
    }
  }

  /// Meanwhile it ends drains whose end was lost, and stops workers that wait for their id.
  bool has_recovered() {
    for (Program& one : pool_.programs) {
      if (!one.is_running()) continue;
      const election::Election& election = one.client.election();
      if (election.position().is_draining)
        set_state(one.client.name(), registry::WorkerState::active);
      const auto has_its_id = [&one](const Program& other) {
        return other.is_running() && other.client.is_held() && other.client.id() == one.client.id();
      };
      if (!one.client.is_held() && std::ranges::any_of(pool_.programs, has_its_id)) pool_.stop(one);
    }
    return pool_.is_balanced() && pool_.holders == options_.limit;
  }

  Prng prng_;
  ShardPool::Options options_;
  ShardPool pool_;
};

inline std::string run_sharing_swarm(std::uint64_t seed) {
  return SharingSwarm(seed).run();
}

}  // namespace rollcall::sim::agreement
