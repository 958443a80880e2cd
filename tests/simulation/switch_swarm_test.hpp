// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "lease_client_test.hpp"
#include "protocol/consensus/raft/raft.hpp"
#include "protocol/registry/frozen/meta_keys.hpp"

namespace rollcall::sim::agreement {

/// A cluster is upgraded one member at a time, under writes, with a leader at work, a drained lease
/// and a lock that changes hands at each step. In two seeds of three, the Raft leader crashes as
/// soon as it has appended the switch. Nothing may be lost, and no old member may be left behind.
class SwitchSwarm {
 public:
  explicit SwitchSwarm(std::uint64_t seed)
      : prng_(seed),
        kills_leader_(seed % 3 != 0),
        script_({.seed = seed, .voter_replace_after = 1h, .drift_ppm_max = 10'000}) {}

  /// Returns what went wrong, or nothing.
  std::string run() {
    for (std::size_t agent = 0; agent < agent_count; ++agent) {
      script_.start({.begins_alone = agent == 0,
                     .begin_silence = 1s,
                     .never_votes = agent == 3,
                     .has_previous_release = true});
    }
    if (!script_.gets_voters({0, 1, 2}) || !script_.converges()) return "no cluster";
    if (agreed().has_version_7()) return "an old member is left behind at the founding";
    take_leases();
    const std::uint64_t token = clients_.front().token();
    const std::size_t first = prng_.below(agent_count);
    for (std::size_t step = 0; step < agent_count; ++step) {
      hand_over(step);
      replace((first + step) % agent_count, step + 1 == agent_count);
    }
    expect(token != 0 && clients_.front().token() == token, "the leader has lost its lease");
    for (std::size_t agent = 0; agent < agent_count; ++agent)
      check_end(world().log(agent)->registry());
    return objections_;
  }

 private:
  static constexpr std::size_t agent_count = 4;

  WholeCluster& world() { return script_.world; }
  [[nodiscard]] const registry::Registry& agreed() const { return script_.checkers.reference(); }
  static std::string holder(std::size_t number) { return "holder-" + std::to_string(number); }

  void take_leases() {
    for (const char* const id : {"a", "b"}) {
      clients_.emplace_back(script_, LeaseClient::Options{{0, 1, 2, 3}, id, clients_.size()});
      run_for(200ms);
    }
    const auto join = [this](const std::string& group, const std::string& id) {
      world().log(0)->join_as("billing", {group, {.id = id, .ttl = 1h, .meta = {{"auto", "off"}}}},
                              5s, [](const auto&) {});
      run_for(100ms);
    };
    for (std::size_t number = 0; number <= agent_count; ++number) join("report", holder(number));
    join("backup", "drained");
    world().log(1)->submit(registry::Drain{{"backup", "drained"}}, 5s, [](const auto&) {});
    run_for(1s);
  }

  void hand_over(std::size_t number) {
    const registry::MemberName name{"report", holder(number),
                                    agreed().find("report")->leader()->since};
    script_.checkers.on_release(name);
    world().log(prng_.below(agent_count))->end_lease(name);
    run_for(2500ms);
    turn_began_ = agreed().find("report")->leader()->state.turn_began;
    expect(turn_began_ != WallTime(), "a holder's age is not stored");
  }

  void replace(std::size_t agent, bool is_last) {
    world().leave(agent);
    run_for(prng_.between(3s, 8s));
    world().upgrade(agent);
    world().start(agent);
    write_interval_ = is_last ? 2ms : 250ms;
    if (is_last) {
      expect(run_until([this] { return has_appended_switch(); }, 10s, 200us), "there is no switch");
      if (kills_leader_ && world().leader()) world().crash(*world().leader());
      write_interval_ = 250ms;
      run_for(2s);
      world().heal();
    }
    run_for(6s);
  }

  [[nodiscard]] bool has_appended_switch() {
    if (agreed().has_version_7()) return true;
    if (!world().leader()) return false;
    const raft::Raft& raft = *world().log(*world().leader())->replica().raft();
    if (raft.last().index < raft.first()) return false;
    const raft::Entry& last = raft.entry(raft.last().index);
    return last.kind == raft::EntryKind::command &&
           Bytes(last.payload).front() == std::byte{registry::command_version};
  }

  void write() {
    next_write_ = world().now() + write_interval_;
    LogProcess* const log = world().log(prng_.below(agent_count));
    if (log == nullptr) return;
    const std::string id = "w" + std::to_string(++writes_);
    log->join_as("billing", {"web", {.id = id, .ttl = 1h}}, 5s, [this, id](const auto& result) {
      if (!result) return;
      expect(result->status == registry::Status::done, "a write was refused");
      acknowledged_.push_back(id);
    });
  }

  void run_for(Duration time) {
    run_until([] { return false; }, time, 5ms);
  }
  bool run_until(const std::function<bool()>& condition, Duration limit, Duration tick) {
    const auto step = [&] {
      for (LeaseClient& client : clients_) client.step();
      if (world().now() >= next_write_) write();
      expect(std::ranges::count_if(clients_, &LeaseClient::token) <= 1, "two candidates work");
      for (std::size_t agent = 0; agreed().has_version_7() && agent < agent_count; ++agent) {
        if (!world().machine(agent).options.has_previous_release) continue;
        expect(false, world().is_running(agent) ? "an old member is left behind"
                                                : "an old member cannot come back");
      }
      return condition();
    };
    return world().world().run_until(step, limit, tick);
  }

  void check_end(const registry::Registry& copy) {
    expect(copy.has_version_7(), "there is no switch");
    expect(copy.find("backup")->drained_count() == 1, "a drain is lost");
    expect(copy.find("report")->leader()->state.turn_began == turn_began_,
           "a holder's age is lost");
    // The last writes may not have reached this member yet.
    for (const std::string& id : acknowledged_ | std::views::take(acknowledged_.size() - 10)) {
      const registry::Member* const member = copy.find_member({"web", id});
      expect(member != nullptr, "a write is lost");
      expect(!member || !member->spec.meta(registry::frozen::origin_key),
             "a join is not converted");
    }
  }
  void expect(bool holds, const std::string& otherwise) {
    if (!holds && !objections_.contains(otherwise)) objections_ += otherwise + "\n";
  }

  Prng prng_;
  bool kills_leader_;
  LogScript script_;
  std::deque<LeaseClient> clients_;
  WallTime turn_began_;
  Duration write_interval_ = 250ms;
  Instant next_write_{};
  int writes_ = 0;
  std::vector<std::string> acknowledged_;
  std::string objections_;
};

inline std::string run_switch_swarm(std::uint64_t seed) {
  return SwitchSwarm(seed).run();
}

}  // namespace rollcall::sim::agreement
