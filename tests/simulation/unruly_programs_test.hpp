// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "progress_checker_test.hpp"

namespace rollcall::sim::agreement {

/// The liveness mode for faults in programs. In a healthy cluster, it draws programs that load
/// slowly, throw, hang for good or crash in a loop, and demands that the others get all work done.
class UnrulyPrograms {
 public:
  explicit UnrulyPrograms(std::uint64_t seed)
      : prng_(seed),
        script_({.seed = seed, .drift_ppm_max = 10'000, .has_real_limits = true}) {}

  /// Returns what went wrong and the programs, or nothing.
  std::string run() {
    for (std::size_t voter = 0; voter < 3; ++voter) script_.start({.begins_alone = voter == 0});
    if (!script_.gets_voters({0, 1, 2}) || !script_.converges()) return "no cluster";
    draw_programs();
    checker_.demand(
        {.healthy = {0, 1, 2}, .settled_at = now(), .own_delay = own_delay(), .poison = poison_});
    const Instant end = now() + 30s + 2 * (checker_.idle_max() + own_delay());
    while (now() < end && checker_.objections().empty()) step();
    return checker_.objections().empty() ? "" : checker_.objections() + story_;
  }

 private:
  static constexpr Duration tick = 50ms;
  static constexpr Duration ttl = 10s;
  static constexpr Duration progress_timeout = 8s;
  static constexpr std::size_t turn_count = 2;

  enum class Fate : std::uint8_t { times_out, is_removed, crashes };
  struct Misfortune {
    Fate fate = Fate::crashes;
    BusyProgram* program = nullptr;
    Instant at{};
  };

  [[nodiscard]] Instant now() const { return script_.world.now(); }

  /// A loop may load all shards in turn, some of them twice. A program that hangs is found out
  /// only after its timeout, and one that crashes may hold a shard for all its life.
  [[nodiscard]] Duration own_delay() const {
    const auto loads = static_cast<int>(2 * BusyProgram::shard_count);
    return loads * load_time_ + (failure_chance_ > 0 ? 5s : 0s) +
           static_cast<int>(misfortunes_.size()) * (progress_timeout + ttl);
  }

  void draw_programs() {
    story_ = "loads take " + duration_text(load_time_) + (poison_ ? ", one shard is poison" : "") +
             (has_witness_ ? "" : ", no witness") + "\n";
    for (std::size_t count = 2 + prng_.below(2); count > 0; --count) start({});
    for (std::size_t count = prng_.below(3); count > 0; --count) {
      const auto fate = static_cast<Fate>(prng_.below(3));
      misfortunes_.push_back({fate, &start(fate), now() + prng_.between(1s, 15s)});
      story_ +=
          std::array{"one hangs\n", "one hangs and is removed\n", "one crashes in a loop\n"}.at(
              static_cast<std::size_t>(fate));
    }
  }

  /// One that crashes in a loop never gets its shards loaded.
  BusyProgram& start(std::optional<Fate> fate) {
    const ShardProgram::Habits habits{.has_functions = prng_.chance(0.5),
                                      .load_time = fate == Fate::crashes ? 1h : load_time_,
                                      .poison = poison_,
                                      .failure_chance = failure_chance_};
    return programs_.emplace_back(
        script_, BusyProgram::Options{
                     .agents = {prng_.below(3)},
                     .seed = prng_.next(),
                     .ttl = ttl,
                     .turn_count = turn_count,
                     .habits = habits,
                     .stays_worker = true,
                     .turn_progress_timeout = progress_timeout,
                     .worker_progress_timeout = fate == Fate::times_out ? progress_timeout : 0s});
  }

  void end_lease(const BusyProgram& program, const registry::MemberName& name) {
    if (name.incarnation == 0) return;
    script_.checkers.on_release(name);
    script_.world.log(program.client.link.agent())->end_lease(name);
  }

  void befall(Misfortune& one) {
    BusyProgram& program = *one.program;
    one.at = never;
    if (one.fate != Fate::crashes) {
      program.is_hung = true;
      if (one.fate == Fate::is_removed) end_lease(program, program.entries()[0]);
    } else if (std::exchange(program.is_dead, true)) {
      one = {Fate::crashes, &start(Fate::crashes), now() + prng_.between(500ms, 6s)};
    } else {
      for (const registry::MemberName& name : program.entries()) {
        if (has_witness_) end_lease(program, name);
      }
      one.at = now() + prng_.between({}, 1s);
    }
  }

  void step() {
    script_.world.run_for(tick);
    for (Misfortune& one : misfortunes_) {
      if (one.at <= now()) befall(one);
    }
    for (BusyProgram& one : programs_) {
      if (!one.is_dead) one.step();
    }
    checker_.check(programs_);
  }

  Prng prng_;
  Duration load_time_ =
      prng_.chance(0.3) ? Duration() : prng_.between({}, BusyProgram::hand_over_time - 500ms);
  std::optional<std::uint32_t> poison_ =
      prng_.chance(0.4)
          ? std::optional(static_cast<std::uint32_t>(prng_.below(BusyProgram::shard_count)))
          : std::nullopt;
  double failure_chance_ = prng_.chance(0.3) ? 0.1 : 0;
  bool has_witness_ = prng_.chance(0.5);

  LogScript script_;
  ProgressChecker checker_{script_, ttl, BusyProgram::shard_count + turn_count};
  std::deque<BusyProgram> programs_;
  std::vector<Misfortune> misfortunes_;
  std::string story_;
};

}  // namespace rollcall::sim::agreement
