// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "thin_program_test.hpp"

namespace rollcall::sim::agreement {

/// Thin programs share a lock, a semaphore and shards, at three voters and a member that is often
/// behind. The seed decides which kinds of faults they meet.
///
/// Safety: no more work at once than the group allows, tokens rise, no answer goes back, and an end
/// is confirmed only when the entry is gone. Liveness: once the faults have healed, all places are
/// used and no entry is left that nobody cares for.
class HoldSwarm {
 public:
  explicit HoldSwarm(std::uint64_t seed, ThinHold::Breach breach = {})
      : prng_(seed),
        breach_(breach),
        script_({.seed = seed, .voter_replace_after = 1h, .drift_ppm_max = 10'000}) {}

  /// That is then the only fault, and shards change hands often.
  HoldSwarm& with_agent_behind() {
    is_agent_behind_ = true;
    return *this;
  }

  /// Returns what went wrong, or nothing.
  std::string run() {
    while (world().size() < 3) script_.start({.begins_alone = world().size() == 0});
    if (!script_.gets_voters({0, 1, 2})) return "no cluster";
    script_.start();
    if (!script_.converges()) return "no cluster";
    for (std::size_t count = 3 + prng_.below(2); count > 0; --count) start_program();
    run_for(prng_.between({}, ttl_));
    const std::vector<Fault> faults = draw_faults();
    for (int round = 0; round < 4; ++round) {
      do {
        std::invoke(faults[prng_.below(faults.size())], *this);
        run_for(prng_.between({}, prng_.chance(0.3) ? 2 * ttl_ : ttl_ / 4));
      } while (prng_.chance(0.7));
      world().heal();
      if (prng_.chance(0.6)) heal_links();
    }
    heal_links();
    run_for(2 * ttl_);
    expect(run_until([this] { return has_recovered(); }, 20s), "the work does not go on");
    return objections_;
  }

 private:
  using Fault = void (HoldSwarm::*)();
  enum Wish : std::uint8_t { lock, semaphore, shards };

  struct Program {
    Program(LogScript& script, std::vector<std::size_t> agents, ThinProgram::Options options)
        : link(script, std::move(agents), 0),
          thin(script, link, std::move(options)) {}

    ClientLink link;
    ThinProgram thin;
    bool is_killed = false;
    Instant paused_until{};
  };
  struct Piece {
    const Program* worker = nullptr;
    std::uint64_t token = 0;
  };

  WholeCluster& world() { return script_.world; }
  [[nodiscard]] Instant now() const { return script_.world.now(); }

  void start_program() {
    std::vector<std::size_t> agents = {0, 1, 2, 3};
    prng_.shuffle(std::span(agents));
    agents.resize(1 + prng_.below(agents.size()));
    programs_.emplace_back(script_, agents,
                           ThinProgram::Options{.wishes = wishes_,
                                                .ttl = ttl_,
                                                .seed = prng_.next(),
                                                .turn_time_max = 4 * ttl_,
                                                .stopping_time_max = stopping_time_max_,
                                                .return_chance = is_agent_behind_ ? 0.03 : 0.002,
                                                .breach = breach_});
  }
  Program& any_program() {
    for (;;) {
      Program& one = programs_[prng_.below(programs_.size())];
      if (!one.is_killed) return one;
    }
  }

  // --- Faults ------------------------------------------------------------------------------------

  std::vector<Fault> draw_faults() {
    using Self = HoldSwarm;
    if (is_agent_behind_) return {&Self::fall_behind};
    std::vector<Fault> faults = {&Self::kill,        &Self::pause,         &Self::give_up,
                                 &Self::break_bells, &Self::lose_messages, &Self::fail_agent,
                                 &Self::fail_leader, &Self::slow_disks,    &Self::drain,
                                 &Self::fall_behind, &Self::refuse};
    prng_.shuffle(std::span(faults));
    faults.resize(2 + prng_.below(faults.size() - 1));
    return faults;
  }

  void kill() {
    any_program().is_killed = true;
    start_program();
  }
  void pause() { any_program().paused_until = now() + prng_.between({}, 2 * ttl_); }
  /// The next hold gives up too, perhaps in the middle of its join.
  void give_up() {
    Program& one = any_program();
    const std::size_t wish = prng_.below(wishes_.size());
    one.thin.give_up(wish);
    run_for(prng_.between({}, 50ms));
    one.thin.give_up(wish);
  }
  void break_bells() {
    for (Program& one : programs_) one.link.faults.stream = ClientFaults::Stream::silent;
  }
  void lose_messages() {
    for (Program& one : programs_) one.link.faults.mishap_chance = prng_.chance(0.7) ? 0.3 : 0.8;
  }
  void refuse() {
    const std::size_t agent = prng_.below(world().size());
    for (Program& one : programs_) one.link.faults.refusals[agent] = ErrorCode::denied;
  }
  void fail_agent() { fail(prng_.below(world().size())); }
  void fail_leader() { fail(world().leader().value_or(0)); }
  void fail(std::size_t agent) { script_.crash_pause_or_isolate(agent, prng_); }
  /// The member without a vote reaches only the leader, which renews its leases. Clients often
  /// change their agent meanwhile.
  void fall_behind() {
    for (std::size_t voter = 0; voter < 3; ++voter) {
      if (world().leader() != voter) world().cut(voter, 3);
    }
    for (Program& one : programs_) one.link.faults.mishap_chance = 0.3;
  }
  /// Writes then fail, and take effect later.
  void slow_disks() {
    for (std::size_t voter = 0; voter < 3; ++voter) world().disk(voter)->set_delay(ttl_ / 3);
    run_for(ttl_);
    for (std::size_t voter = 0; voter < 3; ++voter) world().disk(voter)->mend();
  }
  void drain() {
    const std::size_t wish = prng_.below(wishes_.size());
    LogProcess* const log = world().log(prng_.below(world().size()));
    const registry::Group* const group = log ? log->registry().find(wishes_[wish].group) : nullptr;
    if (group == nullptr || group->is_empty()) return;
    const registry::MemberName name{group->name(), std::string(group->leader()->spec.id()),
                                    group->leader()->since};
    const auto ignore = [](const auto&) {};
    if (wish != shards) {
      return log->submit(registry::Drain{name}, 5s, ignore);
    }
    const auto state =
        prng_.chance(0.5) ? registry::WorkerState::draining : registry::WorkerState::condemned;
    if (state == registry::WorkerState::draining) {
      return log->submit(registry::SetWorker{name, state}, ttl_, ignore);
    }
    script_.checkers.on_removal(name.group, name.id);
    log->leave({name.group, name.id, {}}, ttl_, ignore);
  }
  void heal_links() {
    for (Program& one : programs_) one.link.faults = {};
  }

  // --- Checks ------------------------------------------------------------------------------------

  void check_work() {
    std::map<std::pair<std::size_t, std::uint32_t>, std::set<const Program*>> workers;
    std::set<std::uint64_t> semaphore_tokens;
    work_count_ = 0;
    for (const Program& one : programs_) {
      if (one.is_killed) continue;
      expect(!one.thin.has_missed_grant, "an answer takes a grant back");
      for (const ThinProgram::Work& work : one.thin.work()) {
        ++work_count_;
        const std::pair piece(work.wish, work.shard);
        workers[piece].insert(&one);
        expect(workers[piece].size() <= wishes_[work.wish].terms.limit, "two holders work");
        if (work.wish == semaphore) {
          expect(semaphore_tokens.insert(work.token).second, "two holders have one token");
          continue;
        }
        const Piece last = std::exchange(pieces_[piece], {&one, work.token});
        expect(work.token > last.token || (work.token == last.token && last.worker == &one),
               "a token did not rise");
      }
    }
  }

  void check_ends(const Program& one) {
    for (const ThinClient::Hold& hold : one.thin.client.holds()) {
      if (!hold->is_confirmed_ended()) continue;
      const election::HoldRequest& last = hold->request();
      const auto ticket = lease_server::parse_ticket(last.ticket, last.group, last.member.id);
      const registry::MemberName name{last.group, last.member.id, ticket ? ticket->incarnation : 0};
      expect(!ticket || script_.checkers.reference().find_member(name) == nullptr,
             "an end is confirmed too early");
    }
  }

  /// A killed program leaves an entry in each group, and a late join may leave one.
  [[nodiscard]] bool has_recovered() const {
    const auto running = std::ranges::count(programs_, false, &Program::is_killed);
    const bool has_no_strays = std::ranges::all_of(wishes_, [&](const ThinProgram::Wish& wish) {
      const registry::Group* const group = script_.checkers.reference().find(wish.group);
      return group != nullptr && std::cmp_less_equal(group->size(), running);
    });
    const std::size_t places = 1 + wishes_[semaphore].terms.limit + wishes_[shards].terms.shards;
    return has_no_strays && work_count_ == places;
  }

  void expect(bool holds, const std::string& otherwise) {
    if (!holds && !objections_.contains(otherwise)) objections_ += otherwise + "\n";
  }

  bool run_until(const std::function<bool()>& condition, Duration limit) {
    const auto step = [&] {
      for (Program& one : programs_) {
        if (one.is_killed || now() < one.paused_until) continue;
        one.thin.step();
        check_ends(one);
      }
      check_work();
      return condition();
    };
    return world().world().run_until(step, limit, 10ms);
  }
  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }

  Prng prng_;
  ThinHold::Breach breach_;
  bool is_agent_behind_ = false;
  Duration ttl_ = prng_.chance(0.6) ? 1s : 3s;
  Duration stopping_time_max_ = prng_.chance(0.7) ? ttl_ / 10 : 2 * ttl_;
  std::vector<ThinProgram::Wish> wishes_ = {
      {std::string(leased_group)},
      {"exports:slots", {.limit = 2}},
      {"billing/partitions",
       {.shards = 1 + static_cast<std::uint32_t>(prng_.below(16)),
        .hand_over_time = prng_.between(ttl_ / 4, 3 * ttl_),
        .balance_after = prng_.between({}, ttl_ / 2)}}};

  LogScript script_;
  std::deque<Program> programs_;
  std::map<std::pair<std::size_t, std::uint32_t>, Piece> pieces_;
  std::size_t work_count_ = 0;
  std::string objections_;
};

inline std::string run_hold_swarm(std::uint64_t seed) {
  return HoldSwarm(seed).run();
}

inline std::string hold_at_agent_behind(std::uint64_t seed) {
  return HoldSwarm(seed).with_agent_behind().run();
}

/// No write is ever answered within the timeout of a hold.
inline std::string hold_on_slow_disks(std::uint64_t seed) {
  LogScript script({.seed = seed});
  while (script.world.size() < 3) script.start({.begins_alone = script.world.size() == 0});
  if (!script.gets_voters({0, 1, 2}) || !script.converges()) return "no cluster";
  for (std::size_t voter = 0; voter < 3; ++voter) script.world.disk(voter)->set_delay(700ms);
  const ClientLink link(script, {0, 1, 2}, seed);
  ThinProgram program(script, link,
                      {.wishes = {{std::string(leased_group)}}, .ttl = 2s, .turn_time_max = 1h});
  const bool works = script.soon(
      [&] {
        program.step();
        return !program.work().empty();
      },
      5s);
  return works ? "" : "nobody works";
}

}  // namespace rollcall::sim::agreement
