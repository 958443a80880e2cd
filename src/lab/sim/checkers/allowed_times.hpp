// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>

#include "base/schema/probe_pace.hpp"
#include "base/time.hpp"
#include "protocol/gossip/config.hpp"

namespace rollcall::sim {

/// The pause that members tolerate.
inline Duration pause_budget(const gossip::Config& config) {
  return config.suspicion_time == Duration::zero() ? gossip::suspicion_time_auto
                                                   : config.suspicion_time;
}

/// The times that the manual promises and the checkers enforce; `bound_rows` says what each means.
/// They do not come from the product's constants, so that changing one of those cannot move them.
struct Bounds {
  Duration cut_off{};
  Duration stale{};
  Duration write{};
  Duration commit{};
  Duration old_leader{};
  Duration lookup{};
  Duration relisting{};
  Duration spread{};
  Duration blame{};
  Duration silence{};
  Duration report{};
  Duration recovery{};
  Duration idle_work{};  // with the default ttl of 10 s
  Duration watch{};
};

inline Bounds bounds_of(const gossip::Config& config = {},
                        Duration election_timeout = AgreementOptions().election_timeout) {
  using namespace std::chrono_literals;
  const Duration pause = pause_budget(config);
  const Duration probe = schema::probe_pace::longest(config.probe_interval);
  const Duration round = std::max<Duration>(probe, 1s);
  return {.cut_off = 3s,
          .stale = 4s,
          .write = 3s,
          .commit = 8s,
          .old_leader = 4s,
          .lookup = 10 * round,
          .relisting = 2 * round,
          .spread = 20 * round,
          .blame = std::max<Duration>(6s, 2 * (pause + probe)),
          .silence = 4 * (probe + config.probe_timeout) + 3 * pause + 1s,
          .report = 16s,
          .recovery = 27s + 10 * (round + election_timeout),
          .idle_work = 15s,
          .watch = 5s};
}

/// A row of the table in docs/guarantees.md, which a test compares. The page explains the letters.
struct BoundRow {
  Duration Bounds::* bound;
  std::string_view promise;
  std::string_view formula;  // empty if no setting changes the bound
  std::string_view checker;
};

inline constexpr std::array bound_rows = {
    BoundRow{&Bounds::cut_off,
             "A member that hears no other stays ready, unless it is the only voter", "", "ready"},
    BoundRow{&Bounds::stale, "A member that lacks a committed write stays ready", "", "ready"},
    BoundRow{&Bounds::write, "A member stays ready while a write through it waits", "", "ready"},
    BoundRow{&Bounds::commit,
             "A write waits at a member that is otherwise ready, while most voters work", "",
             "writes"},
    BoundRow{&Bounds::old_leader, "A member names a former leader of the cluster", "",
             "one-leader"},
    BoundRow{&Bounds::lookup, "Lookups lack the services of a new member", "10 R", "lookups"},
    BoundRow{&Bounds::relisting, "A member that returns is listed without its services", "2 R",
             "lookups"},
    BoundRow{&Bounds::spread, "Two members differ in tags, services or settings after a change",
             "20 R", "facts, settings"},
    BoundRow{&Bounds::blame, "A member can still be declared failed after its pause or cut",
             "2 (S + P), at least 6s", "accuracy, departures"},
    BoundRow{&Bounds::silence, "A dead member stays listed", "4 (P + T) + 3 S + 1s",
             "completeness"},
    BoundRow{&Bounds::report,
             "A member that was reported as failed can still be removed from the view for that", "",
             "cuts"},
    BoundRow{&Bounds::recovery, "The cluster recovers after the last fault has ended",
             "27s + 10 (R + E)", "liveness"},
    BoundRow{&Bounds::idle_work, "Nobody works on a leadership, lock or shard", "`ttl` + 5s",
             "progress"},
    BoundRow{&Bounds::watch, "A client's watch lacks a committed write", "", "progress"},
};

}  // namespace rollcall::sim
