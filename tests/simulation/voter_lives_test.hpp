// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "log_script_test.hpp"

/// Courses of events in which it matters who begins a log, who votes, and who says that it is
/// ready. Each returns what went wrong; nothing if all went well.
namespace rollcall::sim::agreement {

inline std::string one_log_or_why_not(LogScript& script) {
  const bool agree =
      script.soon([&] { return script.has_converged() && script.voters().size() == 3; }, 60s);
  for (std::size_t member = 0; member < script.world.size(); ++member) {
    const bool has_left_one = !script.world.machine(member).directory.ended.empty();
    if (has_left_one || (!agree && script.status(member).log != script.status(0).log)) {
      return "a second log was begun";
    }
  }
  return agree ? script.checkers.text() : "no three voters agree";
}

/// All have the same line, and start at the same moment.
inline std::string found_together(std::uint64_t seed) {
  LogScript script({.seed = seed, .drift_ppm_max = 200, .delay_max = 10ms});
  for (int i = 0; i < 4; ++i) script.world.add({.begins_alone = true, .begin_silence = 3s});
  script.world.heal();
  return one_log_or_why_not(script);
}

/// The founder knows nobody then, so the voters must find it in time.
inline std::string give_the_founder_a_new_disk(std::uint64_t seed) {
  LogScript script({.seed = seed, .voter_replace_after = 30s});
  script.start({.begins_alone = true, .begin_silence = 3s, .has_seeds = false});
  script.start();
  script.start();
  if (!script.gets_voters({0, 1, 2}) || !script.write(0, 5)) return "no log was begun";
  script.world.crash(0);
  script.world.run_for(Prng(seed).between(1s, 20s));
  script.world.restart(0, Directory::lost);
  script.world.run_for(5s);
  return one_log_or_why_not(script);
}

/// After a power cut, only a member without a vote can tell the founder that there is a log. With
/// --begin-after 0s the founder has no time to ask, so that must be in the member's record.
inline std::string lose_the_founder_while_all_voters_are_away(std::uint64_t seed) {
  LogScript script({.seed = seed, .voter_replace_after = 30s});
  for (int i = 0; i < 3; ++i) script.start({.begins_alone = i == 0});
  if (!script.gets_voters({0, 1, 2})) return "no log was begun";
  const std::size_t follower = script.start();
  if (!script.write(follower)) return "it does not follow";
  const consensus::LogId log = script.status(follower).log;
  script.world.run_for(5s);
  for (std::size_t member = 0; member < 4; ++member) script.world.crash(member);
  script.world.start(follower);
  script.world.run_for(1s);
  script.world.restart(0, Directory::lost);
  const auto has_another = [&] {
    return !script.status(0).log.is_nobody() && script.status(0).log != log;
  };
  if (script.soon(has_another)) return "log: a second log was begun";
  script.world.heal();
  return script.write(0, 1, 60s) ? script.checkers.text() : "they do not recover";
}

/// The others elect another at once and remove a client, while the old leader has yet to notice.
inline std::string ask_a_deposed_leader(std::uint64_t seed) {
  LogScript script({.seed = seed, .voter_replace_after = 30s});
  for (int i = 0; i < 3; ++i) script.start({.bootstrap_expect = 3});
  if (!script.gets_voters({0, 1, 2}) || !script.write(0) || !script.converges()) return "no log";
  const std::size_t old = script.world.leader().value();
  const registry::MemberName client{.group = "jobs", .id = "nightly-report"};
  registry::MemberSpec spec;
  spec.id = client.id;
  spec.address = "10.0.0.2:8443";
  spec.ttl = 30s;
  int done = 0;
  const auto count = [&done](const auto& result) { done += result ? 1 : 0; };
  script.world.log(old)->join({.group = client.group, .member = spec}, 1s, count);
  script.world.run_for(2s);

  script.world.partition({old});
  for (std::size_t i = 1; i < 3; ++i) {
    script.world.accuse((old + i) % 3, old, script.world.now() + 9s);
  }
  script.checkers.on_removal(client.group, client.id);
  script.world.log((old + 1) % 3)->remove(client, 9s, count);
  if (!script.soon([&] { return done == 2; }, 9s)) return "the client was not removed";

  std::string wrong;
  script.world.log(old)->heartbeat(client, 1s, [&wrong](const auto& answer) {
    if (answer == registry::Heartbeat::renewed) wrong += "leases: one that has ended is renewed\n";
  });
  script.world.log(old)->read(1s, [&wrong](const auto& answer) {
    if (answer) wrong += "linearizability: a read lacks an acknowledged write\n";
  });
  script.world.run_for(3s);
  return wrong;
}

/// Of the two that run the leader fails, and the one that had stopped is back.
inline std::string stop_each_of_three(std::uint64_t seed) {
  LogScript script({.seed = seed, .voter_replace_after = 5s});
  for (int i = 0; i < 3; ++i) script.start({.bootstrap_expect = 3});
  if (!script.gets_voters({0, 1, 2})) return "no log was begun";
  for (std::size_t first = 0; first < 3; ++first) {
    script.leave(first);
    script.world.run_for(40s);
    if (script.voters().size() != 3) return "a voter has lost its vote";
    const std::size_t second = script.world.leader().value();
    script.world.crash(second);
    script.world.start(first);
    if (!script.write(first)) return "two of three do not decide";
    script.world.start(second);
    if (!script.converges()) return "they do not converge";
  }
  return script.checkers.text();
}

/// An update goes on to the next voter when the member before says that it is ready. Another voter
/// has failed, so that must wait until it is replaced.
inline std::string update_beside_a_failed_voter(std::uint64_t seed) {
  LogScript script({.seed = seed, .voter_replace_after = 20s});
  for (int i = 0; i < 3; ++i) script.start({.bootstrap_expect = 3});
  if (!script.gets_voters({0, 1, 2})) return "no log was begun";
  const std::size_t spare = script.start();
  if (!script.soon([&] { return script.is_ready(spare); })) return "it does not follow";
  script.world.crash(seed % 3);
  script.world.run_for(5s);
  script.world.restart(spare);
  if (!script.soon([&] { return script.is_ready(spare); }, 120s)) return "it is never ready";
  script.world.crash((seed + 1) % 3);
  return script.write(spare) ? script.checkers.text() : "the update ended the majority";
}

}  // namespace rollcall::sim::agreement
