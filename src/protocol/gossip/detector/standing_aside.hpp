// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/ping_log.hpp"

namespace rollcall::gossip {

/// What a member does that is out because its own network is unfit: it pings some members in turn,
/// and is back when nearly all of a window have answered. A link that comes and goes faster than
/// that keeps it out, instead of in and out.
///
/// Nobody tells it who has ended meanwhile. So it passes over a member that never answers, which
/// says nothing about this member's own network, and keeps to those that do: where that network is
/// bad, their answers are lost, too.
///
/// Limits: remembers each member that it passes over.
class StandingAside {
 public:
  /// Lost in a row. Of a network that loses half, one member in sixteen would be passed over.
  static constexpr unsigned misses_max = 4;
  /// Of members that answer.
  static constexpr std::size_t witnesses_wanted = 4;

  StandingAside(Context& context, PingLog& pings) : context_(context), pings_(pings) {}

  void start() {
    context_.path = PathHealth();
    asked_.reset();
    silent_.clear();
    witnesses_.clear();
    next_ping_ = context_.now;
  }
  void stop() { next_ping_ = never; }

  void on_deadline();
  /// Somebody has answered the ping that was meant for that member.
  void on_answer(const SentPing& ping) {
    if (!asked_ || ping.slot != asked_) return;
    misses_ = 0;
    if (!is_witness(*asked_)) witnesses_.push_back(*asked_);
  }
  [[nodiscard]] Instant next_deadline() const { return next_ping_; }
  /// Whether this member may come back; also if there is nobody left to ask.
  [[nodiscard]] bool is_over() const {
    return next_ping_ != never && (context_.path.is_sound() || context_.others() == 0);
  }

 private:
  void choose();
  [[nodiscard]] bool is_witness(Slot slot) const {
    return std::ranges::find(witnesses_, slot) != witnesses_.end();
  }

  Context& context_;
  PingLog& pings_;
  Instant next_ping_ = never;
  std::optional<Slot> asked_;
  /// Pings of it without an answer yet, in a row.
  unsigned misses_ = 0;
  std::set<Slot> silent_;
  std::vector<Slot> witnesses_;
};

}  // namespace rollcall::gossip
