// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/ping_log.hpp"

namespace rollcall::gossip {

/// Chooses the few members that a node talks to while it uses links (Context::partners), and keeps
/// a link to each. Gossip to random members would take thousands of connections for one crash.
///
/// Limits: the members that this node judges on the ring, and random_count others.
class Partners {
 public:
  static constexpr std::size_t random_count = 7;
  static constexpr Duration tick = std::chrono::seconds(1);
  /// One random partner is replaced this often, so that old members do not collect links.
  static constexpr Duration rotation = std::chrono::seconds(30);

  Partners(Context& context, PingLog& pings) : context_(context), pings_(pings) {}

  /// Last in each input. A node without links sets no timer.
  void schedule();
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const { return next_tick_; }

 private:
  [[nodiscard]] bool are_needed() const;
  void choose();

  Context& context_;
  PingLog& pings_;
  std::vector<Slot> random_;
  /// How many others there were when all random partners were last drawn.
  std::size_t drawn_among_ = 0;
  Instant next_rotation_{};
  Instant next_tick_ = never;
};

}  // namespace rollcall::gossip
