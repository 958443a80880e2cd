// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <set>
#include <string>

#include "base/sample_names_test.hpp"
#include "lease_client_test.hpp"
#include "protocol/member/log/witness_rules.hpp"

namespace rollcall::sim::agreement {

/// Three voters, and processes of which two must never work at once. Each story below returns what
/// went wrong, or nothing.
class Holders {
 public:
  explicit Holders(std::uint64_t seed)
      : script_({.seed = seed, .voter_replace_after = 600s, .drift_ppm_max = 10'000}) {
    for (int member = 0; member < 3; ++member) script_.start({.begins_alone = member == 0});
    expect(script_.gets_voters({0, 1, 2}) && script_.converges(), "no cluster");
    first_ = world().leader().value_or(0) + seed;
  }

  WholeCluster& world() { return script_.world; }
  /// The seed decides which of them leads the log.
  [[nodiscard]] std::size_t agent(std::size_t place) const { return (first_ + place) % 3; }

  LeaseClient& start(std::size_t place, const std::string& id, bool ends_with_member = false) {
    return clients_.emplace_back(script_,
                                 LeaseClient::Options{.agents = {agent(place)},
                                                      .id = id,
                                                      .number = clients_.size(),
                                                      .ends_with_member = ends_with_member});
  }
  LeaseClient& join(std::size_t place, const std::string& id, bool ends_with_member = false) {
    LeaseClient& client = start(place, id, ends_with_member);
    expect(run_until([&] { return client.is_held(); }, 3 * lease_time), "it does not join");
    return client;
  }
  /// It works on, but hears and sends nothing.
  void stall(const LeaseClient& client) { stalled_.insert(&client); }
  void resume_all() { stalled_.clear(); }
  void kill(const LeaseClient& client) { dead_.insert(&client); }
  void release(const LeaseClient& client, registry::Cause cause = registry::Cause::expired) {
    if (client.name().incarnation == 0 || !world().is_running(client.agent())) return;
    script_.checkers.on_release(client.name());
    LogProcess& log = *world().log(client.agent());
    if (cause == registry::Cause::expired) return log.end_lease(client.name());
    log.submit(registry::Dismiss{client.name(), registry::Dismiss::Reason::released}, 1h,
               [](const auto&) {});
  }

  bool run_until(const std::function<bool()>& condition, Duration limit) {
    return script_.soon(
        [&] {
          step();
          return condition();
        },
        limit);
  }
  void run_for(Duration time) {
    run_until([] { return false; }, time);
  }

  void expect(bool holds, const std::string& otherwise) {
    if (!holds && !objections_.contains(otherwise)) objections_ += otherwise + "\n";
  }
  [[nodiscard]] const std::string& objections() const { return objections_; }

 private:
  void step() {
    int working = 0;
    for (LeaseClient& client : clients_) {
      if (dead_.contains(&client)) continue;
      if (!stalled_.contains(&client)) client.step();
      if (client.token() == 0) continue;
      expect(++working == 1, "two holders work");
      expect(std::exchange(token_, client.token()) <= client.token(), "a token went back");
    }
  }

  LogScript script_;
  std::size_t first_ = 0;
  std::deque<LeaseClient> clients_;
  std::set<const LeaseClient*> stalled_;
  std::set<const LeaseClient*> dead_;
  std::uint64_t token_ = 0;
  std::string objections_;
};

/// What the holder sent last waits at an agent that is cut off, until a successor has its id.
inline std::string deliver_requests_late(std::uint64_t seed) {
  Holders all(seed);
  const LeaseClient& first = all.join(0, "a"_id);
  all.world().partition({first.agent()});
  all.kill(first);
  all.world().log(first.agent())->heartbeat(first.name(), 1h, [&](const auto& answer) {
    all.expect(answer == registry::Heartbeat::no_such_lease, "a late renewal counted");
  });
  all.release(first, seed % 2 == 0 ? registry::Cause::left : registry::Cause::expired);
  const LeaseClient& second = all.join(1, "a"_id);
  all.join(2, "b"_id);
  all.world().mend_network();
  for (int round = 0; round < 20; ++round) {
    all.stall(second);
    all.run_for(1s);
    all.resume_all();
    all.run_for(4ms);
  }
  all.expect(second.token() != 0, "the successor has lost its lease");
  return all.objections();
}

/// The holder works on while its agent crashes, or is cut off and declared failed.
inline std::string lose_the_agent(std::uint64_t seed) {
  Holders all(seed);
  const LeaseClient& first = all.join(0, "a"_id);
  seed % 2 == 0 ? all.world().crash(first.agent()) : all.world().partition({first.agent()});
  all.run_for(lease_time * 2 / 3);
  const LeaseClient& next = all.join(1, "b"_id);
  all.expect(all.run_until([&] { return next.token() != 0; }, lease_time), "nobody takes over");
  return all.objections();
}

/// With "ends with its member": the agent restarts as planned, and later its host loses power.
inline std::string tie_to_the_member(std::uint64_t seed) {
  Holders all(seed);
  const LeaseClient& first = all.join(0, "a"_id, /*ends_with_member=*/true);
  const LeaseClient& next = all.join(1, "b"_id);
  all.world().leave(first.agent());
  all.run_until([&] { return !all.world().is_running(first.agent()); }, 5s);
  all.run_for(1s);
  all.world().restart(first.agent());
  all.run_for(2 * lease_time);
  all.expect(first.token() != 0, "a restart has ended the lease");
  all.kill(first);
  all.world().crash(first.agent(), Death::host);
  // Without the option, it takes three quarters of the lease at least.
  all.expect(all.run_until([&] { return next.token() != 0; }, lease_time * 2 / 3),
             "the lease outlives its member");
  return all.objections();
}

/// Processes end, and locks are taken, that only resemble the holder's. Then the holder ends.
inline std::string mislead_the_witness(std::uint64_t seed) {
  const std::string boot = "0b0f7c0e-6a52-4d0c-9d1e-3f5c1a7b9e42";
  const std::string other_boot = "7d3e9a10-1c44-4b7f-8a60-c2d94e5f0b18";
  const member::ProcessName own{boot, 4026531836, 4711, 88'000};
  Holders all(seed);
  const LeaseClient& first = all.join(0, "a"_id);
  const LeaseClient& next = all.join(1, "b"_id);
  all.stall(first);
  for (const member::ProcessName& ended :
       {member::ProcessName{other_boot, 4026531836, 4711, 88'000},
        {boot, 4026532290, 4711, 88'000},
        {boot, 4026531836, 4711, 12'000}}) {
    if (member::may_witness(own, ended)) all.release(first);
  }
  for (const member::LockName& copy : {member::LockName{other_boot, 2049, 77}, {boot, 2049, 78}}) {
    if (member::proves_end(copy, {boot, 2049, 77})) all.release(first);
  }
  all.run_for(1s);
  all.kill(first);
  if (member::may_witness(own, own)) all.release(first);
  all.expect(all.run_until([&] { return next.token() != 0; }, 25ms), "the failover is slow");
  return all.objections();
}

/// Kills, stalls, cuts, pauses and restarts in any order. A killed process restarts with its id.
inline std::string disturb_holders(std::uint64_t seed) {
  Holders all(seed);
  Prng prng(seed);
  std::vector<LeaseClient*> live = {&all.join(0, "a"_id), &all.join(1, "b"_id),
                                    &all.join(2, "c"_id)};
  const auto replace = [&](LeaseClient*& client) {
    all.kill(*client);
    all.release(*client);
    client = &all.start(prng.below(3), client->id());
  };
  for (int round = 0; round < 20; ++round) {
    LeaseClient*& victim = live[prng.below(3)];
    const std::uint64_t fault = prng.below(5);
    if (fault == 0) all.stall(*victim);
    if (fault == 1) all.world().partition({victim->agent()});
    if (fault == 2) all.world().pause(victim->agent());
    if (fault == 3) all.world().crash(victim->agent());
    if (prng.below(2) == 0 || !victim->is_held()) replace(victim);
    all.run_for(1ms * prng.below(prng.below(3) == 0 ? 15'000 : 500));
    all.world().heal();
    all.resume_all();
    all.run_for(1ms * prng.below(1000));
  }
  for (LeaseClient*& client : live) replace(client);
  all.expect(
      all.run_until([&] { return std::ranges::any_of(live, &LeaseClient::token); }, 6 * lease_time),
      "nobody works in the end");
  return all.objections();
}

}  // namespace rollcall::sim::agreement
