// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "base/sample_names_test.hpp"
#include "lease_client_test.hpp"

namespace rollcall::sim::agreement {

/// Programs that divide shards, and others that share a semaphore, at three voters. After each step
/// it checks what all of them may do, also those that are paused.
class ShardPool {
 public:
  static constexpr std::size_t voter_count = 3;
  static constexpr std::string_view shard_group = "billing/partitions";
  static constexpr std::string_view semaphore_group = "exports:slots";

  struct Options {
    std::uint64_t seed = 1;
    registry::Terms terms = {.shards = 64, .hand_over_time = 30s, .balance_after = 10s};
    Duration ttl = lease_time;
    std::uint32_t limit = 2;
    std::size_t agents_each = 1;
    /// How long a worker takes to save a shard, at most.
    Duration saving_time_max{};
    Duration tick = 5ms;
  };
  struct Program {
    LeaseClient client;
    bool has_shards = true;
    bool is_killed = false;
    bool never_releases = false;
    Instant paused_until{};
    std::multimap<Instant, ShardEvent> saving = {};
    /// What its events have said that it owns.
    std::map<std::uint32_t, std::uint64_t> believed = {};

    [[nodiscard]] bool is_running() const {
      return !is_killed && !client.election().has_resigned();
    }
  };

  explicit ShardPool(const Options& options)
      : script({.seed = options.seed, .voter_replace_after = 1h, .drift_ppm_max = 10'000}),
        options_(options),
        prng_(options.seed),
        shards_(options.terms.shards) {
    for (std::size_t voter = 0; voter < voter_count; ++voter)
      script.start({.begins_alone = voter == 0});
    if (!script.gets_voters({0, 1, 2}) || !script.converges()) object("no cluster");
  }

  /// An empty id is unique.
  Program& start_worker(const std::string& id = {}) {
    return start(shard_group, options_.terms, id);
  }
  Program& start_contender() { return start(semaphore_group, {.limit = options_.limit}, {}); }
  void stop(Program& program) { program.client.election().resign(now()); }
  /// With a witness, its agent ends the lease.
  void kill(Program& program, bool has_witness) {
    program.is_killed = true;
    LogProcess* const agent = script.world.log(program.client.agent());
    if (!has_witness || agent == nullptr || !program.client.is_held()) return;
    script.checkers.on_release(program.client.name());
    agent->end_lease(program.client.name());
  }

  bool run_until(const std::function<bool()>& condition, Duration limit) {
    const auto step_and_check = [&] {
      step();
      return condition();
    };
    return script.world.world().run_until(step_and_check, limit, options_.tick);
  }
  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }
  [[nodiscard]] Instant now() const { return script.world.now(); }

  /// By their events, the running workers own all shards.
  [[nodiscard]] bool is_served() const {
    std::size_t count = 0;
    for (const Program& one : programs) count += one.is_running() ? one.believed.size() : 0;
    return count == shards_.size();
  }
  [[nodiscard]] bool is_balanced() const {
    std::vector<std::size_t> shares;
    for (const Program& one : programs) {
      if (one.has_shards && one.is_running()) shares.push_back(one.believed.size());
    }
    return is_served() && std::ranges::max(shares) - std::ranges::min(shares) <= 1;
  }

  LogScript script;
  std::deque<Program> programs;
  /// The first thing that went wrong.
  std::string objection;
  std::size_t holders = 0;
  /// Of shards that had an owner before.
  std::size_t moves = 0;
  Duration longest_gap{};

 private:
  struct Record {
    const Program* owner = nullptr;
    std::uint64_t token = 0;
    Instant seen_at{};
  };

  Program& start(std::string_view group, const registry::Terms& terms, const std::string& id) {
    std::vector<std::size_t> agents = {0, 1, 2};
    prng_.shuffle(std::span(agents));
    agents.resize(options_.agents_each);
    const std::string own = id.empty() ? id_named(std::to_string(programs.size())) : id;
    script.checkers.on_removal(std::string(group), own);
    return programs.emplace_back(Program{.client = {script,
                                                    {.agents = agents,
                                                     .id = own,
                                                     .number = programs.size(),
                                                     .ttl = options_.ttl,
                                                     .is_id_unique = id.empty(),
                                                     .seed = prng_.next(),
                                                     .group = std::string(group),
                                                     .terms = terms}},
                                         .has_shards = terms.shards > 0});
  }

  /// What a program that needs no time to load a shard takes in one step.
  static std::vector<ShardEvent> take_all(election::ShardLedger& ledger, Instant now) {
    std::vector<ShardEvent> events;
    while (ledger.has_events(now)) std::ranges::move(ledger.take(now), std::back_inserter(events));
    return events;
  }

  void work(Program& one) {
    election::ShardLedger& ledger = one.client.ledger();
    for (const ShardEvent& event : take_all(ledger, now())) {
      const bool is_known = one.believed.contains(event.shard);
      if (is_known == (event.type == ShardEvent::Type::gained)) object("an event is out of order");
      if (event.type == ShardEvent::Type::gained) one.believed[event.shard] = event.token;
      if (event.type == ShardEvent::Type::lost) {
        one.believed.erase(event.shard);
        // The lease that the shard was granted to is still valid.
        if (one.client.token() != 0 && one.client.election().incarnation() <= event.token) {
          object("two owners: a shard has moved before its release");
        }
      }
      if (event.type == ShardEvent::Type::asked) {
        one.saving.emplace(now() + prng_.between({}, options_.saving_time_max), event);
      }
    }
    while (!one.never_releases && !one.saving.empty() && one.saving.begin()->first <= now()) {
      const ShardEvent asked = one.saving.extract(one.saving.begin()).mapped();
      if (ledger.release(asked.shard, asked.token, now())) one.believed.erase(asked.shard);
    }
  }

  void step() {
    holders = 0;
    for (Program& one : programs) {
      if (one.is_killed || one.client.election().has_ended()) continue;
      if (one.paused_until <= now()) one.client.step();
      if (one.paused_until <= now() && one.has_shards) work(one);
      if (!one.has_shards && one.client.token() != 0) ++holders;
    }
    if (holders > options_.limit) object("more holders than the limit");
    std::vector<bool> is_owned(shards_.size());
    for (Program& one : programs) {
      if (!one.has_shards || !one.is_running()) continue;
      for (const auto& [shard, token] : one.client.ledger().held(now())) {
        if (is_owned[shard]) object("two owners of shard " + std::to_string(shard));
        is_owned[shard] = true;
        check_token(shards_[shard], one, token);
      }
    }
  }

  void check_token(Record& last, const Program& owner, std::uint64_t token) {
    if (token < last.token || (token == last.token && &owner != last.owner))
      object("a token does not rise");
    if (token != last.token && last.token != 0) ++moves;
    if (last.token != 0) longest_gap = std::max(longest_gap, now() - last.seen_at);
    last = {&owner, token, now()};
  }

  void object(const std::string& what) {
    if (objection.empty()) objection = what;
  }

  Options options_;
  Prng prng_;
  std::vector<Record> shards_;
};

}  // namespace rollcall::sim::agreement
