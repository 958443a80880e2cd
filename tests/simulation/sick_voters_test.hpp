// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>

#include "log_script_test.hpp"

/// Faults of voters that last. Each course of events returns what went wrong, or nothing.
namespace rollcall::sim::agreement {

/// Three voters, and a lease in a group whose name needs version 5 of the commands.
class SickVoters : public LogScript {
 public:
  explicit SickVoters(std::uint64_t seed) : LogScript({.seed = seed, .voter_replace_after = 30s}) {
    for (int i = 0; i < 3; ++i) start({.begins_alone = i == 0});
    EXPECT_TRUE(gets_voters({0, 1, 2}) && converges());
    world.run_for(2s);
    registry::MemberSpec spec;
    spec.id = "holder";
    spec.ttl = 60s;
    world.log(0)->join({.group = "orders/42", .member = spec}, 1s, [](const auto&) {});
    world.run_for(1s);
    EXPECT_TRUE(renews(0, 100ms));
  }

  [[nodiscard]] std::size_t leader() const { return world.leader().value(); }
  [[nodiscard]] const raft::Raft& core(std::size_t member) const {
    return *world.log(member)->replica().raft();
  }
  bool renews(std::size_t member, Duration limit) {
    const auto is_renewed = std::make_shared<bool>(false);
    world.log(member)->heartbeat({"orders/42", "holder"}, limit, [is_renewed](const auto& result) {
      *is_renewed = result && *result == registry::Heartbeat::renewed;
    });
    return soon([&] { return *is_renewed; }, limit);
  }
};

inline std::string slow_down_all_disks(std::uint64_t seed, Duration delay) {
  SickVoters script(seed);
  const raft::Term term = script.core(0).term();
  for (std::size_t member = 0; member < 3; ++member) {
    // They differ a little, so that they overtake each other.
    script.world.disk(member)->set_delay(delay + 50ms * static_cast<int>((member + seed) % 3));
  }
  for (std::size_t round = 0; round < 60; ++round) {
    script.write(round % 3, 1, 500ms);
    if (script.core(0).term() != term) return "there was an election";
    if (!script.renews(round % 3, 50ms)) return "a renewal had to wait";
  }
  return script.write(1, 1, 6 * delay) ? "" : "a write has failed";
}

/// `set_fault` is VirtualDisk::set_full or set_hanging.
inline std::string break_each_disk(std::uint64_t seed, void (VirtualDisk::*set_fault)(bool)) {
  SickVoters script(seed);
  for (std::size_t sick = 0; sick < 3; ++sick) {
    (script.world.disk(sick)->*set_fault)(true);
    const raft::Index stored = script.core(sick).stored();
    if (!script.write(sick, 1, 2s)) return "its copy stands still";
    if (!script.write(sick, 100, 100ms)) return "writes through it are slow";
    script.world.run_for(35s);
    if (!script.renews(sick, 100ms)) return "it renews no lease";
    if (script.status(sick).stale_for > 0s) return "it is stale";
    if (script.is_ready(sick)) return "it does not report its disk";
    if (raft::distance(stored, script.core(sick).last().index) > 50) return "entries pile up";
    for (const raft::PeerStatus& peer : script.core(script.leader()).peers()) {
      if (peer.id == script.world.disk(sick)->voter() && peer.match > stored) {
        return "it has acknowledged what it has not stored";
      }
    }
    script.world.disk(sick)->mend();
    script.world.run_for(3s);
    if (!script.is_ready(sick) || script.status(sick).voters_lack) return "it does not vote again";
  }
  return "";
}

/// The other voter misses a write, and then the leader dies for good.
inline std::string leave_the_longest_log_to(std::uint64_t seed, Defect defect) {
  SickVoters script(seed);
  const std::size_t first = script.leader();
  const std::size_t fit = (first + 1) % 3;
  script.world.restart((first + 2) % 3, defect);
  script.world.run_for(2s);
  script.world.cut(first, fit);
  if (!script.write(first)) return "the unfit voter does not store";
  script.world.crash(first, Death::host);
  if (!script.renews(fit, 5s)) return "no lease is renewed";
  return script.world.log(fit)->registry().find("jobs") != nullptr ? "" : "a write is lost";
}

}  // namespace rollcall::sim::agreement
