// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <sstream>
#include <string>
#include <vector>

#include "base/sample_names_test.hpp"
#include "election_checkers_test.hpp"

namespace rollcall::sim::agreement {

/// Candidates compete at three voters. The seed decides how they are configured, and which kinds of
/// faults they meet; leaving kinds out lets the others go deeper.
class ElectionSwarm {
 public:
  explicit ElectionSwarm(std::uint64_t seed)
      : prng_(seed),
        script_({.seed = seed, .voter_replace_after = 1h, .drift_ppm_max = 10'000}) {}

  /// Returns what went wrong, or nothing.
  std::string run() {
    for (std::size_t voter = 0; voter < voter_count; ++voter) {
      script_.start({.begins_alone = voter == 0});
    }
    if (!script_.gets_voters({0, 1, 2}) || !script_.converges()) return "no cluster";
    const std::size_t count = 1 + prng_.below(4);
    while (slots_.size() < count) slots_.push_back(&start(slots_.size()));
    const std::vector<Fault> faults = draw_faults();
    for (int round = 0; round < round_count; ++round) {
      do {
        std::invoke(faults[prng_.below(faults.size())], *this);
        run_for(prng_.between({}, prng_.chance(0.4) ? 2 * ttl_ : ttl_ / 4));
      } while (prng_.chance(0.5));
      heal_cluster();
      if (prng_.chance(0.6)) heal_clients();
      run_for(prng_.between({}, 3s + ttl_ / 2));
    }
    heal_clients();
    run_for(2s + ttl_ / 2);
    const bool works = run_until([this] { return somebody_works(); }, 10s + 2 * ttl_);
    return checkers_.objections() + (works ? "" : "nobody works in the end\n");
  }

 private:
  using Fault = void (ElectionSwarm::*)();
  using Phase = Contender::Phase;
  enum class Ids : std::uint8_t { shared, own, unique };

  static constexpr std::size_t voter_count = 3;
  static constexpr int round_count = 6;
  static constexpr Duration tick = 5ms;
  static constexpr Duration write_interval = 50ms;

  WholeCluster& world() { return script_.world; }
  [[nodiscard]] Instant now() const { return script_.world.now(); }
  template <class Value>
  Value one_of(std::initializer_list<Value> values) {
    return values.begin()[prng_.below(values.size())];
  }

  // --- Programs ----------------------------------------------------------------------------------

  Contender& start(std::size_t slot) {
    std::vector<std::size_t> agents = {0, 1, 2};
    prng_.shuffle(std::span(agents));
    agents.resize(agent_count_);
    const std::size_t label = ids_ == Ids::unique ? all_.size() : slot;
    const std::string id = id_named(ids_ == Ids::shared ? "all" : std::to_string(label));
    script_.checkers.on_removal(std::string(leased_group), id);
    return all_.emplace_back(Contender{{script_,
                                        {.agents = agents,
                                         .id = id,
                                         .number = all_.size(),
                                         .ttl = ttl_,
                                         .is_id_unique = ids_ == Ids::unique,
                                         .seed = prng_.next()}}});
  }

  /// The next program in the slot meets the same faults.
  void replace(std::size_t slot, Phase end) {
    Contender& old = *std::exchange(slots_[slot], &start(slot));
    slots_[slot]->client.faults() = old.client.faults();
    old.phase = end;
    if (end == Phase::resigned) old.client.election().resign(now());
  }

  void run_program(std::size_t slot) {
    Contender& one = *slots_[slot];
    const std::uint64_t token = one.client.token();
    if (one.phase == Phase::competing && one.final_token != 0 && token != one.final_token) {
      one.phase = Phase::stopping;
      one.resigns_at = now() + prng_.between({}, ttl_ / 2);
    }
    if (now() < one.stalled_until) return;
    if (one.resigns_at <= now()) return replace(slot, Phase::resigned);
    if (token == 0) return;
    if (takes_turns_ && one.resigns_at == never) {
      one.resigns_at = now() + prng_.between({}, one_of({4 * tick, ttl_}));
    }
    if (leads_once_) {
      one.client.election().make_leadership_final(now());
      one.final_token = token;
    }
  }

  [[nodiscard]] bool somebody_works() const {
    return std::ranges::any_of(slots_,
                               [](const Contender* one) { return one->client.token() != 0; });
  }

  // --- Faults ------------------------------------------------------------------------------------

  std::vector<Fault> draw_faults() {
    using Self = ElectionSwarm;
    std::vector<Fault> faults = {&Self::break_streams, &Self::lose_messages, &Self::refuse,
                                 &Self::stall,         &Self::kill,          &Self::give_up,
                                 &Self::stop_agent,    &Self::fail_agent,    &Self::lose_majority};
    prng_.shuffle(std::span(faults));
    faults.resize(2 + prng_.below(faults.size() - 1));
    return faults;
  }

  void break_streams() {
    using enum ClientFaults::Stream;
    for (Contender* const one : slots_) {
      one->client.faults().stream = one_of({refused, silent, lossy});
    }
  }
  void lose_messages() {
    for (Contender* const one : slots_) {
      one->client.faults().mishap_chance = one_of({0.1, 0.5, 0.9});
    }
  }
  void refuse() {
    using enum ErrorCode;
    for (std::size_t agent = 0; agent < voter_count; ++agent) {
      if (prng_.chance(0.4)) continue;
      const ErrorCode code = one_of({denied, not_ready, overloaded});
      for (Contender* const one : slots_) one->client.faults().refusals[agent] = code;
    }
  }
  void stall() {
    slots_[prng_.below(slots_.size())]->stalled_until = now() + prng_.between({}, 2 * ttl_);
  }
  void kill() { replace(prng_.below(slots_.size()), Phase::killed); }
  /// The next program gives up too, perhaps in the middle of its join.
  void give_up() {
    const std::size_t slot = prng_.below(slots_.size());
    replace(slot, Phase::resigned);
    slots_[slot]->resigns_at = now() + prng_.between({}, one_of({4 * tick, ttl_ / 2}));
  }

  void stop_agent() {
    const std::size_t agent = prng_.below(voter_count);
    if (mark_failed(agent)) world().leave(agent);
  }
  void fail_agent() { fail(prng_.below(voter_count)); }
  void lose_majority() {
    const std::size_t spared = prng_.below(voter_count + 1);
    for (std::size_t agent = 0; agent < voter_count; ++agent) {
      if (agent != spared) fail(agent);
    }
    run_for(ttl_);
    if (prng_.chance(0.3)) heal_cluster();
  }
  void fail(std::size_t agent) {
    if (!mark_failed(agent)) return;
    const std::size_t kind = prng_.below(3);
    if (kind == 0) world().crash(agent);
    if (kind == 1) world().pause(agent);
    if (kind == 2) world().partition({agent});
  }
  bool mark_failed(std::size_t agent) {
    forget_writes();
    return failed_.insert(agent).second;
  }

  void heal_cluster() {
    if (std::exchange(failed_, {}).empty()) return;
    world().heal();
    forget_writes();
  }
  void heal_clients() {
    for (Contender& one : all_) one.client.faults() = {};
  }

  // --- Time --------------------------------------------------------------------------------------

  void forget_writes() {
    writable_.clear();
    ++epoch_;
  }

  /// Finds the first possible write through each agent, after every change of the cluster.
  void try_writes() {
    const auto leader = world().leader();
    const std::uint64_t term = leader ? world().log(*leader)->leadership().term : 0;
    if (std::exchange(term_, term) != term) forget_writes();
    if (!leader || failed_.size() > voter_count / 2 || now() < write_at_) return;
    for (std::size_t agent = 0; agent < voter_count; ++agent) {
      if (failed_.contains(agent) || writable_.contains(agent)) continue;
      write_at_ = now() + write_interval;
      world().log(agent)->join({.group = "probes", .member = {.id = "writer"}}, write_interval,
                               [this, agent, epoch = epoch_](const auto& result) {
                                 if (result && epoch == epoch_) writable_.insert(agent);
                               });
    }
  }

  void step() {
    try_writes();
    for (Contender& one : all_) {
      const bool is_over = one.phase == Phase::killed || one.client.election().has_ended();
      if (!is_over && one.stalled_until <= now()) one.client.step();
    }
    for (std::size_t slot = 0; slot < slots_.size(); ++slot) run_program(slot);
    checkers_.check(all_, writable_);
  }
  bool run_until(const std::function<bool()>& condition, Duration limit) {
    const auto step_and_check = [&] {
      step();
      return condition();
    };
    return world().world().run_until(step_and_check, limit, tick);
  }
  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }

  Prng prng_;
  Duration ttl_ = one_of({1s, 4s, 10s});
  Ids ids_ = one_of({Ids::shared, Ids::own, Ids::unique});
  std::size_t agent_count_ = 1 + prng_.below(voter_count);
  bool takes_turns_ = prng_.chance(0.6);
  bool leads_once_ = prng_.chance(0.4);

  LogScript script_;
  ElectionCheckers checkers_{script_, ttl_};
  std::deque<Contender> all_;
  std::vector<Contender*> slots_;  // those that have neither resigned nor been killed

  Members failed_;
  Members writable_;
  std::uint64_t epoch_ = 0;  // counts the changes of the cluster
  std::uint64_t term_ = 0;
  Instant write_at_{};
};

inline std::string run_election_swarm(std::uint64_t seed) {
  return ElectionSwarm(seed).run();
}

}  // namespace rollcall::sim::agreement
