// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/ping_log.hpp"
#include "protocol/gossip/membership/membership.hpp"
#include "protocol/gossip/node.hpp"

namespace rollcall::gossip {

/// Begins a new life when the replicated log has removed this one.
///
/// The log does not say whether the member was found unfit; only the gossiped verdict does. So a
/// member with a poor path first pings a few others, whose answers carry the verdict. The verdict
/// then ends the life in its own way. Without one, the new life begins after a timeout.
///
/// Source: PROTOCOL.md, "Standing aside".
class LogRemoval {
 public:
  static constexpr std::size_t members_asked = 4;

  LogRemoval(Context& context, PingLog& pings, Membership& membership)
      : context_(context),
        pings_(pings),
        membership_(membership) {}

  void on_removed(const BeginLifeCommand& removal);
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const { return pending_ ? pending_->deadline : never; }

 private:
  struct Pending {
    BeginLifeCommand removal;
    Instant deadline;
  };

  [[nodiscard]] bool applies(const BeginLifeCommand& removal) const;

  Context& context_;
  PingLog& pings_;
  Membership& membership_;
  std::optional<Pending> pending_;
};

}  // namespace rollcall::gossip
