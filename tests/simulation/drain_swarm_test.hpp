// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <string>

#include "base/sample_names_test.hpp"
#include "lease_client_test.hpp"

namespace rollcall::sim::agreement {

/// An operator drains holders and waiters while agents fail and messages get lost. The programs are
/// slow to stop: they work on for up to the last deadline that they were given.
///
/// Safety: no more than the limit work at once. Liveness: once the faults have healed, no drained
/// entry is left, and the limit is used again.
class DrainSwarm {
 public:
  explicit DrainSwarm(std::uint64_t seed)
      : prng_(seed),
        script_({.seed = seed, .voter_replace_after = 1h, .drift_ppm_max = 10'000}) {}

  /// Returns what went wrong, or nothing.
  std::string run() {
    for (std::size_t voter = 0; voter < 3; ++voter) script_.start({.begins_alone = voter == 0});
    if (!script_.gets_voters({0, 1, 2}) || !script_.converges()) return "no cluster";
    while (programs_.size() < limit_ + 2) start(programs_.size());
    run_for(ttl_);
    for (int round = 0; round < 6; ++round) {
      const bool has_fault = round > 0 && prng_.chance(0.6);
      drain(round == 0 ? 0 : prng_.below(limit_ + 1));
      run_for(prng_.between({}, 50ms));
      if (has_fault) add_fault();
      run_for(prng_.between(ttl_ / 4, 2 * ttl_));
      if (has_fault) heal();
      run_for(ttl_);
    }
    run_for(10s + 3 * ttl_);
    expect(working_ == limit_, "the work does not go on");
    expect(drains_ > 0, "nothing was drained");
    expect(script_.checkers.reference().find(leased_group)->drained_count() == 0,
           "a drain does not end");
    return objections_;
  }

 private:
  struct Program {
    LeaseClient client;
    std::size_t slot = 0;
    Instant works_until{};
    /// It has lost its token, and ends its work at works_until.
    bool is_stopping = false;
    bool has_resigned = false;
  };

  WholeCluster& world() { return script_.world; }
  [[nodiscard]] Instant now() const { return script_.world.now(); }

  void start(std::size_t slot) {
    const std::string id = id_named(std::to_string(slot));
    script_.checkers.on_removal(std::string(leased_group), id);
    programs_.push_back({.client = {script_,
                                    {.agents = {slot % 3, (slot + 1) % 3},
                                     .id = id,
                                     .number = programs_.size(),
                                     .ttl = ttl_,
                                     .seed = prng_.next(),
                                     .terms = {.limit = limit_}}},
                         .slot = slot});
  }

  void drain(std::size_t place) {
    LogProcess* const log = world().log(prng_.below(3));
    const registry::Group* const group = log ? log->registry().find(leased_group) : nullptr;
    if (group == nullptr || place >= group->size()) return;
    const registry::Member& member =
        std::next(group->members().begin(), static_cast<std::ptrdiff_t>(place))->second;
    const registry::MemberName name{group->name(), std::string(member.spec.id()), member.since};
    log->submit(registry::Drain{name}, 5s,
                [this](const auto& result) { drains_ += result ? 1 : 0; });
  }

  void add_fault() {
    const std::size_t agent = prng_.below(3);
    const std::size_t kind = prng_.below(4);
    if (kind == 0) world().crash(agent);
    if (kind == 1) world().pause(agent);
    if (kind == 2) world().partition({agent});
    if (kind != 3) return;
    for (Program& one : programs_) {
      one.client.faults().stream = ClientFaults::Stream::lossy;
      one.client.faults().mishap_chance = 0.5;
    }
  }
  void heal() {
    world().heal();
    for (Program& one : programs_) one.client.faults() = {};
  }

  void run_program(Program& one) {
    if (!one.client.election().has_ended()) one.client.step();
    if (one.has_resigned) return;
    if (one.client.token() != 0 && !one.is_stopping) {
      one.works_until = one.client.election().deadline();
      if (leads_once_) one.client.election().make_leadership_final(now());
      return;
    }
    if (one.works_until == Instant()) return;
    if (!std::exchange(one.is_stopping, true) && prng_.chance(0.5)) {
      one.works_until = std::min(one.works_until, now() + prng_.between({}, ttl_ / 4));
    }
    if (now() < one.works_until) return;
    one.works_until = {};
    one.is_stopping = false;
    if (!leads_once_) return;
    one.has_resigned = true;
    one.client.election().resign(now());
    start(one.slot);
  }

  void run_for(Duration time) {
    const auto step = [this] {
      // A program may add its successor, which would invalidate an iterator.
      for (std::size_t i = 0, count = programs_.size(); i < count; ++i) run_program(programs_[i]);
      working_ = static_cast<std::size_t>(std::ranges::count_if(
          programs_, [this](const Program& one) { return now() < one.works_until; }));
      expect(working_ <= limit_, "a successor works beside a drained holder");
      return false;
    };
    static_cast<void>(world().world().run_until(step, time, 5ms));
  }

  void expect(bool holds, const std::string& otherwise) {
    if (!holds && !objections_.contains(otherwise)) objections_ += otherwise + "\n";
  }

  Prng prng_;
  Duration ttl_ = prng_.chance(0.5) ? 2s : 5s;
  std::uint32_t limit_ = prng_.chance(0.7) ? 1 : 2;
  bool leads_once_ = prng_.chance(0.5);
  LogScript script_;
  std::deque<Program> programs_;
  std::size_t working_ = 0;
  int drains_ = 0;
  std::string objections_;
};

inline std::string run_drain_swarm(std::uint64_t seed) {
  return DrainSwarm(seed).run();
}

}  // namespace rollcall::sim::agreement
