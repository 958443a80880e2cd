// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>

#include "protocol/consensus/replica/local_log.hpp"

namespace rollcall::consensus {

/// Tells the operator of disks that fail without an error: they hang, or have gone back to a copy.
class DiskWarnings {
 public:
  DiskWarnings(const ReplicaContext& context, const LocalLog& log) : context_(context), log_(log) {}

  /// It needs no deadline: voters have inputs several times a second.
  void tick();

 private:
  void look_at_followers();

  const ReplicaContext& context_;
  const LocalLog& log_;
  Instant next_look_{};
  Instant next_hang_warning_{};
  std::map<raft::VoterId, std::uint64_t> setbacks_;  // at the last look
};

}  // namespace rollcall::consensus
