// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/cluster_id.hpp"
#include "base/prng.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/consensus/raft/membership.hpp"

namespace rollcall::consensus {

/// Half of a log's id identifies the member that drew it. If that member was stopped between saving
/// the id and storing the first entry, it can begin the same log again, and no other member
/// mistakes a log for an unbegun one of its own.
inline std::uint64_t log_mark(raft::VoterId voter, std::uint64_t drawn) {
  return hash_combine(drawn, raft::number(voter));
}

/// `random`: its low bits are used.
inline LogId new_log_id(raft::VoterId voter, std::uint64_t unix_seconds, std::uint64_t random) {
  const std::uint64_t high =
      (unix_seconds << cluster_family_bits) | cluster_family({.high = random, .low = 0});
  return {.high = high, .low = log_mark(voter, high)};
}

/// An id that succeeds() the earlier one, whatever the clock says.
inline LogId next_log_id(const LogId& earlier, raft::VoterId voter, std::uint64_t unix_seconds) {
  return new_log_id(voter, std::max(unix_seconds, cluster_founding_seconds(earlier) + 1),
                    cluster_family(earlier));
}

}  // namespace rollcall::consensus
