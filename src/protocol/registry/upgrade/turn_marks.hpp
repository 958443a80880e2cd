// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <deque>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::registry::upgrade {

/// Keeps the times of hand-overs as marks, so that they outlast restarts and the switch. A time is
/// stored only once the turn has lasted for `delay`, so a busy lock costs no further writes.
///
/// Threads: none; the caller serialises calls.
class TurnMarks {
 public:
  static constexpr Duration delay = std::chrono::seconds(1);

  /// On every member, because it may lead by the time that a mark is due.
  void on_applied(const Applied& applied, const Registry& registry, Instant now);
  /// The old commands that the leader proposes for all that is due by then.
  std::vector<Action> take_due(const Registry& registry, Instant until);
  /// Drops all that is due by then.
  void forget(Instant until);
  [[nodiscard]] Instant next_deadline() const { return due_.empty() ? never : due_.front().first; }

 private:
  /// Members whose mark is to be stored, or to be removed if they are gone.
  std::deque<std::pair<Instant, MemberName>> due_;
};

}  // namespace rollcall::registry::upgrade
