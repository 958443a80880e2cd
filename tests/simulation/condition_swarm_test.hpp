// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

#include "lease_client_test.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::sim::agreement {

/// Candidates compete, two of them under one id with different TTLs, while other programs and an
/// operator meddle with their entries through any agent. One agent has no vote, and unrelated
/// writes keep its copy behind. Some seeds first use up the registry's sessions, as in an old
/// cluster. The rules below must hold in every state of the registry.
class ConditionSwarm {
 public:
  explicit ConditionSwarm(std::uint64_t seed)
      : prng_(seed),
        is_aged_(seed % 10 == 0),
        script_({.seed = seed, .voter_replace_after = 1h, .drift_ppm_max = 10'000}) {}

  /// Returns what went wrong, or nothing.
  std::string run() {
    for (std::size_t agent = 0; agent < agent_count; ++agent) {
      script_.start({.begins_alone = agent == 0, .never_votes = agent == lagging_agent});
    }
    if (!script_.gets_voters({0, 1, 2}) || !script_.converges()) return "no cluster";
    if (is_aged_) age();
    join_by_recipe();
    for (const auto& [id, ttl] : {std::pair("a", 5s), {"a", 2s}, {"b", 2s}, {"c", 2s}})
      start(id, ttl);
    run_for(1s);
    for (int round = 0; round < 8; ++round) {
      if (prng_.chance(0.4)) script_.crash_pause_or_isolate(prng_.below(agent_count), prng_);
      for (int i = 0; i < 10; ++i) {
        meddle();
        run_for(prng_.between({}, 200ms));
      }
      world().heal();
      run_for(prng_.between(500ms, 3s));
    }
    run_for(20s);
    expect(working_ == 1, "the work does not go on");
    return objections_;
  }

 private:
  static constexpr std::size_t agent_count = 4;
  static constexpr std::size_t lagging_agent = 3;
  static constexpr std::string_view recipe_group = "ann@example.com";

  /// It is slow to stop: it works on for up to the last deadline that it was given.
  struct Program {
    LeaseClient client;
    Instant works_until{};
  };
  /// The leader of that incarnation was drained in favour of that one.
  struct Choice {
    std::uint64_t leader = 0;
    std::uint64_t successor = 0;
  };

  WholeCluster& world() { return script_.world; }
  [[nodiscard]] Instant now() const { return script_.world.now(); }
  [[nodiscard]] const registry::Registry& agreed() const { return script_.checkers.reference(); }

  void submit(registry::Action action, std::size_t agent) {
    if (LogProcess* const log = world().log(agent)) {
      log->submit(std::move(action), 5s, [](const auto&) {});
    }
  }
  void submit(registry::Action action) {
    submit(std::move(action), prng_.chance(0.5) ? lagging_agent : prng_.below(agent_count));
  }

  void age() {
    for (std::size_t batch = 0; batch * 100 < registry::sessions_max / 2 + 100; ++batch) {
      for (std::size_t i = 0; i < 100; ++i) {
        const std::string id = "job-" + std::to_string((100 * batch) + i);
        submit(registry::Join{"old-jobs", {.id = id, .ttl = 100ms, .claim = id}}, 0);
      }
      world().run_for(300ms);
    }
  }
  void start(const std::string& id, Duration ttl) {
    script_.checkers.on_removal(std::string(leased_group), id);
    const std::size_t number = programs_.size();
    programs_.push_back({.client = {script_,
                                    {.agents = {number, (number + 1) % agent_count},
                                     .id = id,
                                     .number = number,
                                     .ttl = ttl,
                                     .seed = prng_.next()}}});
  }
  /// Its holder never renews.
  void join_by_recipe() {
    submit(registry::Join{std::string(recipe_group),
                          {.id = "holder", .ttl = 1s, .meta = {{"auto", "off"}}}});
  }

  void meddle() {
    const registry::Group& group = *agreed().find(leased_group);
    if (group.is_empty()) return;
    const registry::Member& leader = *group.leader();
    const registry::MemberName name{group.name(), std::string(leader.spec.id()), leader.since};
    earlier_.try_emplace(name.id, name.incarnation);
    const registry::Meta step = {{"step", std::to_string(++steps_)}};
    switch (prng_.below(10)) {
      case 0:
        return submit(registry::Join{name.group, {.id = name.id, .meta = step}});
      case 1:
        return submit(registry::Join{name.group, {.id = name.id, .ttl = 500ms, .meta = step}});
      case 2:
        return submit(registry::Join{name.group, {.id = "plain", .ttl = 500ms}});
      case 3:
        return submit(registry::Join{std::string(recipe_group), {.id = "holder", .meta = step}});
      case 4:
        return join_by_recipe();
      case 5:
        return set_meta({name.group, name.id, earlier_.at(name.id)}, step.front());
      case 6:
        return set_meta(name, step.front());
      case 7:
        return submit(registry::Dismiss{{name.group, name.id}, registry::Dismiss::Reason::leave});
      case 8:
        return choose_successor(group, name);
      default:
        return submit(registry::Join{name.group, {.id = name.id, .ttl = 1s, .claim = "loser"}});
    }
  }
  void set_meta(const registry::MemberName& name, const registry::MetaEntry& step) {
    submit(registry::SetMeta{name, {{"by", std::to_string(name.incarnation)}, step}});
  }
  /// At most once for each leader, so that the choice is known.
  void choose_successor(const registry::Group& group, const registry::MemberName& leader) {
    LogProcess* const log = world().log(prng_.below(agent_count));
    if (log == nullptr ||
        std::exchange(last_chosen_for_, leader.incarnation) == leader.incarnation) {
      return;
    }
    const registry::Member& last = group.members().rbegin()->second;
    log->submit(registry::Drain{leader, std::string(last.spec.id())}, 5s,
                [this, choice = Choice{leader.incarnation, last.since}](const auto& result) {
                  if (result && result->status == registry::Status::done) choice_ = choice;
                });
  }

  void run_for(Duration time) {
    const auto step = [this] {
      for (Program& one : programs_) {
        one.client.step();
        if (one.client.token() != 0) one.works_until = one.client.election().deadline();
        one.client.election().on_shown(now());
      }
      if (now() >= next_write_) {
        next_write_ = now() + 50ms;
        submit(registry::Join{"unrelated", {.id = "w", .address = std::to_string(++steps_)}}, 0);
      }
      check();
      return false;
    };
    static_cast<void>(world().world().run_until(step, time, 5ms));
  }

  void check() {
    working_ =
        std::ranges::count_if(programs_, [this](auto& one) { return now() < one.works_until; });
    expect(working_ <= 1, "two candidates work");
    for (const Program& one : programs_) {
      const auto* const entry =
          one.client.is_held() ? agreed().find_member(one.client.name()) : nullptr;
      expect(!entry || entry->spec.ttl() == one.client.ttl(), "a candidate's ttl was replaced");
    }
    for (const std::string_view name : {leased_group, recipe_group}) {
      if (const registry::Group* const group = agreed().find(name)) check_entries(*group);
    }
    if (choice_) check_choice(*agreed().find(leased_group));
  }
  void check_entries(const registry::Group& group) {
    for (const registry::Member& member : group.members() | std::views::values) {
      expect(member.spec.ttl() > Duration::zero(), "an entry without a lease blocks the turns");
      expect(member.state.takes_turns == group.leader()->state.takes_turns,
             "turns and plain members share a group");
      const std::string own = std::to_string(member.since);
      expect(member.spec.meta("by").value_or(own) == own, "a former holder has changed the meta");
      if (!member.state.is_drained) continue;
      const registry::Member& drained = drained_.try_emplace(member.since, member).first->second;
      expect(member.granted == drained.granted, "a drained lease was renewed");
      expect(member.spec == drained.spec, "a drained holder has changed its meta");
    }
  }
  /// The successor leads in the very view that the leader leaves with.
  void check_choice(const registry::Group& group) {
    if (group.is_empty() || group.leader()->since == choice_->leader) return;
    const auto members = group.members() | std::views::values;
    const auto chosen = std::ranges::find(members, choice_->successor, &registry::Member::since);
    expect(chosen == members.end() || (*chosen).state.is_drained || group.is_holder(*chosen),
           "the chosen successor was passed over");
    choice_.reset();
  }
  void expect(bool holds, const std::string& otherwise) {
    if (!holds && !objections_.contains(otherwise)) objections_ += otherwise + "\n";
  }

  Prng prng_;
  bool is_aged_;
  LogScript script_;
  std::deque<Program> programs_;
  std::map<std::string, std::uint64_t> earlier_;       // the first incarnation that led, by id
  std::map<std::uint64_t, registry::Member> drained_;  // as first seen, by incarnation
  std::optional<Choice> choice_;
  std::uint64_t last_chosen_for_ = 0;
  Instant next_write_{};
  std::ptrdiff_t working_ = 0;
  int steps_ = 0;
  std::string objections_;
};

inline std::string run_condition_swarm(std::uint64_t seed) {
  return ConditionSwarm(seed).run();
}

}  // namespace rollcall::sim::agreement
