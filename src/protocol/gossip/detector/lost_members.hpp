// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <utility>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/ping_log.hpp"
#include "protocol/gossip/mutants.hpp"

namespace rollcall::gossip {

/// Looks for failed members, in case a partition has healed or a host has come back. All members
/// together look for each lost one about once an interval, however many they are.
class LostMembers {
 public:
  LostMembers(Context& context, PingLog& pings) : context_(context), pings_(pings) {}

  void start() {
    next_tick_ = context_.now + context_.prng.between(Duration::zero(), context_.probe_interval());
  }
  /// While nobody is lost, ticks wake nobody.
  void on_member_changed() {
    const bool had_lost = std::exchange(has_lost_, !context_.table.failed().empty());
    if (!had_lost && has_lost_) next_tick_ = std::max(next_tick_, context_.now);
  }
  void stop() { next_tick_ = never; }

  void on_deadline() {
    if (context_.now < next_tick_) return;
    next_tick_ = context_.now + context_.probe_interval();
    const auto& failed = context_.table.failed();
    has_lost_ = !failed.empty();
    if (failed.empty() || is_mutant(Mutant::lost_never_sought)) return;
    const double share = static_cast<double>(failed.size()) /
                         static_cast<double>(std::max<std::size_t>(context_.table.live_count(), 1));
    if (!context_.prng.chance(std::min(1.0, share))) return;
    pings_.ping(failed[context_.prng.below(failed.size())], PingPurpose::lost);
  }
  [[nodiscard]] Instant next_deadline() const { return has_lost_ ? next_tick_ : never; }

 private:
  Context& context_;
  PingLog& pings_;
  Instant next_tick_ = never;
  bool has_lost_ = false;
};

}  // namespace rollcall::gossip
