// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <numeric>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "progress_checker_test.hpp"

namespace rollcall::sim::agreement {

/// The liveness mode. At a random moment it heals a majority of the voters, breaks the other
/// members for good, and demands progress. Half of the seeds have faults everywhere before that.
///
/// Source: TigerBeetle, "Simulation Testing For Liveness", 2023.
class LastingFaults {
 public:
  enum class Fault : std::uint8_t {
    power,
    crash,
    pause,
    full_disk,
    hanging_disk,
    slow_disk,
    deaf,
    mute,
    cut_off,
    cut_link,
    // These two only come last.
    unreadable_log,
    all_disks_slow
  };

  /// With `only`, that is the one kind of fault, and the cluster is healthy until then.
  explicit LastingFaults(std::uint64_t seed, std::optional<Fault> only = {})
      : prng_(seed),
        only_(only),
        script_({.seed = seed,
                 .voters_wanted = voter_count_,
                 .voter_replace_after = 30s,
                 .drift_ppm_max = 10'000,
                 .has_real_limits = true}) {}

  /// Once the majority is healthy, a greedy client also floods each of its agents.
  LastingFaults& with_greedy_client(FloodedAgent::Order order = FloodedAgent::Order::shipped) {
    flood_order_ = order;
    return *this;
  }

  /// All programs but the third use `hold`.
  LastingFaults& with_thin_clients() {
    has_thin_clients_ = true;
    return *this;
  }

  /// Returns what went wrong and the faults before it, or nothing.
  std::string run() {
    if (!start_cluster()) return "no cluster";
    start_programs();
    run_for(prng_.between(2s, 5s));
    if (!only_ && prng_.chance(0.05)) only_ = Fault::all_disks_slow;
    const bool is_stormy = !only_ && prng_.chance(0.5);
    for (std::size_t count = is_stormy ? 1 + prng_.below(4) : 0; count > 0; --count) {
      inflict(any_fault_before(Fault::unreadable_log), prng_.below(world().size()));
      run_for(prng_.between({}, 4s));
    }
    const Members healthy = heal_a_majority();
    break_the_rest(healthy);
    if (flood_order_) flood(healthy, *flood_order_);
    if (only_ == Fault::unreadable_log) cause_an_election();
    checker_.demand({.healthy = healthy,
                     .settled_at = world().now() + (is_stormy ? checker_.idle_max() : Duration()),
                     .is_timely = only_ != Fault::all_disks_slow});
    run_for(40s);
    if (!checker_.objections().empty()) return checker_.objections() + story_;
    return checker_.hand_overs() > 0 ? "" : "no work was handed over\n" + story_;
  }

 private:
  static constexpr Duration tick = 25ms;
  static constexpr std::array fault_names = {
      "power", "crash", "pause",   "full disk", "hanging disk",   "slow disk",
      "deaf",  "mute",  "cut off", "cut link",  "unreadable log", "all disks slow"};

  WholeCluster& world() { return script_.world; }

  bool start_cluster() {
    Members voters;
    while (voters.size() < voter_count_)
      voters.insert(script_.start({.begins_alone = voters.empty()}));
    if (!script_.gets_voters(voters)) return false;
    for (std::size_t others = prng_.below(3); others > 0; --others) script_.start();
    return script_.converges();
  }

  std::vector<std::size_t> shuffled(std::size_t count) {
    std::vector<std::size_t> members(count);
    std::iota(members.begin(), members.end(), 0);
    prng_.shuffle(std::span(members));
    return members;
  }

  /// The first only watches. It and the second know all agents, and never die.
  void start_programs() {
    for (const std::size_t count = 3 + prng_.below(3); programs_.size() < count;) {
      std::vector<std::size_t> agents = shuffled(world().size());
      if (programs_.size() > 1 && prng_.chance(0.4)) agents.resize(1);
      programs_.emplace_back(
          script_, BusyProgram::Options{.agents = agents,
                                        .seed = prng_.next(),
                                        .ttl = ttl_,
                                        .turn_count = programs_.empty() ? 0 : turn_count_,
                                        .is_thin = has_thin_clients_ && programs_.size() != 2});
    }
  }

  Members heal_a_majority() {
    std::vector<std::size_t> voters = shuffled(voter_count_);
    voters.resize(voter_count_ / 2 + 1);
    for (const std::size_t voter : voters) {
      note("healthy", voter);
      world().disk(voter)->mend();
      world().resume(voter);
      if (!world().is_running(voter)) world().start(voter);
      for (const std::size_t other : voters) {
        const std::pair path(WholeCluster::host(voter), WholeCluster::host(other));
        if (world().world().cuts().contains(path)) world().world().mend(path.first, path.second);
      }
    }
    return {voters.begin(), voters.end()};
  }

  void break_the_rest(const Members& healthy) {
    for (std::size_t member = 0; member < world().size(); ++member) {
      if (healthy.contains(member) && only_ != Fault::all_disks_slow) continue;
      inflict(only_.value_or(any_fault_before(Fault::all_disks_slow)), member);
    }
  }

  void flood(const Members& agents, FloodedAgent::Order order) {
    const auto greed = static_cast<election::Action>(prng_.below(4));
    for (const std::size_t agent : agents) {
      note("flood of action " + std::to_string(std::to_underlying(greed)), agent);
      FloodedAgent& flooded = flooded_.emplace_back(world(), agent, greed, order);
      for (BusyProgram& one : programs_) one.client.link.faults.flooded[agent] = &flooded;
    }
  }

  /// An old voter does harm only if it wins one.
  void cause_an_election() {
    run_for(2s);
    const std::optional<std::size_t> leader = world().leader();
    if (!leader) return;
    note("restart", *leader);
    world().restart(*leader);
  }

  Fault any_fault_before(Fault end) {
    return static_cast<Fault>(prng_.below(static_cast<std::size_t>(end)));
  }

  void inflict(Fault fault, std::size_t member) {
    if (!world().is_running(member) || world().is_paused(member)) return;
    note(fault_names.at(static_cast<std::size_t>(fault)), member);
    switch (fault) {
      case Fault::power:
        return cut_power(member);
      case Fault::crash:
        return world().crash(member);
      case Fault::pause:
        return world().pause(member);
      case Fault::full_disk:
        return world().disk(member)->set_full(true);
      case Fault::hanging_disk:
        return world().disk(member)->set_hanging(true);
      case Fault::slow_disk:
        return world().disk(member)->set_delay(prng_.between(100ms, 3s));
      case Fault::all_disks_slow:
        return world().disk(member)->set_delay(prng_.between(1150ms, 1250ms));
      case Fault::unreadable_log:
        return world().restart(member, Defect::unreadable_log);
      case Fault::deaf:
      case Fault::mute:
      case Fault::cut_off:
      case Fault::cut_link:
        return cut_paths(fault, member);
    }
  }

  /// Programs run on the host of their first agent.
  void cut_power(std::size_t member) {
    world().crash(member, Death::host);
    for (std::size_t number = 2; number < programs_.size(); ++number) {
      if (programs_[number].client.link.agents[0] == member) programs_[number].is_dead = true;
    }
  }

  void cut_paths(Fault fault, std::size_t member) {
    for (const std::size_t other : shuffled(world().size())) {
      if (other == member) continue;
      if (fault != Fault::mute) world().cut(other, member);
      if (fault != Fault::deaf) world().cut(member, other);
      if (fault == Fault::cut_link) return note("the link's other end", other);
    }
  }

  void note(const std::string& what, std::size_t member) {
    story_ += std::to_string(to_seconds(world().now().time_since_epoch())) + " s, member " +
              std::to_string(member) + (world().leader() == member ? " (leader): " : ": ") + what +
              "\n";
  }

  /// Stops at the first objection.
  void run_for(Duration time) {
    for (const Instant end = world().now() + time;
         world().now() < end && checker_.objections().empty();) {
      world().run_for(tick);
      for (FloodedAgent& agent : flooded_) agent.run_for(tick);
      for (BusyProgram& one : programs_) {
        if (!one.is_dead) one.step();
      }
      checker_.check(programs_);
    }
  }

  Prng prng_;
  std::optional<Fault> only_;
  std::size_t voter_count_ = prng_.chance(0.7) ? 3 : 5;
  Duration ttl_ = only_ || prng_.chance(0.7) ? 10s : 1s * (1 + static_cast<int>(prng_.below(5)));
  std::size_t turn_count_ = prng_.chance(0.05) ? 30 : 3;

  LogScript script_;
  ProgressChecker checker_{script_, ttl_, BusyProgram::shard_count + turn_count_};
  std::deque<BusyProgram> programs_;
  std::optional<FloodedAgent::Order> flood_order_;
  std::deque<FloodedAgent> flooded_;
  bool has_thin_clients_ = false;
  std::string story_ = std::to_string(voter_count_) + " voters, ttl " + duration_text(ttl_) + "\n";
};

}  // namespace rollcall::sim::agreement
