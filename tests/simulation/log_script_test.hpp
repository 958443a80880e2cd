// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "lab/sim/agreement/checkers.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"
#include "objections_test.hpp"
#include "transcript_test.hpp"

namespace rollcall::sim::agreement {

/// Members by their numbers.
using Members = std::set<std::size_t>;

/// Whole members that a test adds and disturbs one by one. Any objection fails the test.
class LogScript {
 public:
  explicit LogScript(WholeOptions options = {.seed = 7, .voter_replace_after = 5s})
      : world(for_script(options), checkers) {
    checkers.watch(world, options);
    world.world().observe([this](const Observation& seen) {
      if (seen.event.kind == EventType::protocol_warning) warnings += seen.event.message + "\n";
    });
  }
  ~LogScript() {
    for (std::size_t member = 0; member < world.size(); ++member) {
      checkers.check_fork(member, status(member));
    }
    fail_on_objections(checkers);
  }

  std::size_t start(const MachineOptions& options = {}) {
    const std::size_t member = world.add(options);
    world.start(member);
    return member;
  }
  bool soon(const std::function<bool()>& condition, Duration limit = 30s) {
    return world.world().run_until(condition, limit, 2ms);
  }
  /// So many writes through the member, each within the limit.
  bool write(std::size_t member, int count = 1, Duration limit = 10s) {
    for (; count > 0; --count) {
      const auto is_done = std::make_shared<bool>(false);
      registry::MemberSpec spec;
      spec.id = "writer";
      spec.address = "10.0.0.1:" + std::to_string(++writes_);
      world.log(member)->join({.group = "jobs", .member = spec}, limit,
                              [is_done](const auto& result) { *is_done = result.has_value(); });
      if (!soon([&] { return *is_done; }, limit)) return false;
    }
    return true;
  }
  /// Returns when its process has ended.
  void leave(std::size_t member, consensus::Departure departure = consensus::Departure::stop) {
    world.leave(member, departure);
    soon([&] { return !world.is_running(member); });
  }
  /// Does nothing to a member that is down or paused.
  void crash_pause_or_isolate(std::size_t member, Prng& prng) {
    if (!world.is_running(member) || world.is_paused(member)) return;
    const std::size_t kind = prng.below(3);
    if (kind == 0) world.crash(member);
    if (kind == 1) world.pause(member);
    if (kind == 2) world.partition({member});
  }

  [[nodiscard]] consensus::LogStatus status(std::size_t member) const {
    return world.log(member) == nullptr ? consensus::LogStatus() : world.log(member)->status();
  }
  [[nodiscard]] bool is_ready(std::size_t member) const {
    return world.why_not_ready(member).empty() && !status(member).log.is_nobody();
  }
  [[nodiscard]] Members members_of(const std::vector<std::string>& names) const {
    Members members;
    for (const std::string& name : names) members.insert(world.find(name).value_or(world.size()));
    return members;
  }
  /// As the leader has them; none without a leader.
  [[nodiscard]] Members voters() const {
    return world.leader() ? members_of(status(*world.leader()).voters) : Members();
  }
  /// All who run follow one log and its leader, and have applied all of it.
  [[nodiscard]] bool has_converged() const {
    if (!world.leader()) return false;
    const consensus::LogStatus leader = status(*world.leader());
    for (std::size_t member = 0; member < world.size(); ++member) {
      const consensus::LogStatus own = status(member);
      const bool follows =
          own.log == leader.log && own.leader == leader.leader && own.applied == leader.commit;
      if (world.is_running(member) && !follows) return false;
    }
    return true;
  }
  bool converges(Duration limit = 30s) {
    return soon([this] { return has_converged(); }, limit);
  }
  bool gets_voters(const Members& members, Duration limit = 30s) {
    return soon([&] { return voters() == members; }, limit);
  }

  /// Of all members, a line each.
  std::string warnings;
  Checkers checkers;
  WholeCluster world;

 private:
  static WholeOptions for_script(WholeOptions options) {
    options.members = 0;
    options.transcript = requested_transcript();
    return options;
  }

  int writes_ = 0;
};

}  // namespace rollcall::sim::agreement
