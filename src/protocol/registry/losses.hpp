// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/registry/commands.hpp"

namespace rollcall::registry {

class Group;
class Registry;

/// A holder or a worker has to stop, and has not chosen to. No result depends on this.
struct Loss {
  enum class Reason : std::uint8_t {
    not_renewed,    // its lease ran out, or it gave the lease up because it could not renew it
    process_ended,  // a witness saw its end
    check_failed,
    condemned,  // a worker did not release its shards in time
    removed,
    drained
  };
  static constexpr std::array reason_names = {"not-renewed", "process-ended", "check-failed",
                                              "condemned",   "removed",       "drained"};

  std::string group;
  Record member;
  Reason reason = {};

  [[nodiscard]] bool is_by_operator() const { return reason >= Reason::removed; }
};

std::string_view to_text(Loss::Reason reason);

/// Adds a loss if the member has work to lose. A lease that is drained or condemned is not named
/// again when it ends, nor is one for want of a renewal that has just reported its lapse.
void note_loss(std::vector<Loss>& losses, const Group& group, const Member& member,
               Loss::Reason reason, WallTime now);

/// What the leader's decisions, and the commands before version 7, are about to take away.
std::vector<Loss> losses_by(const Command& command, const Registry& registry);

}  // namespace rollcall::registry
