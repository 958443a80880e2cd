// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <bit>
#include <cstdint>
#include <tuple>

#include "protocol/consensus/log.hpp"
#include "protocol/consensus/raft/membership.hpp"

namespace rollcall::consensus {

/// Decides which of two logs continues when their members meet. Both sides decide the same way.
///
/// An operator's decision comes first, then the greatest number of voters that the log ever had,
/// then its length, and last its age. So if a founder lost its disk and began a new log, that log
/// gives way to the original one, whatever its clock says.
///
/// Order:  a total order of all logs. The rank of a log never decreases, so a rank received earlier
///         is at most too low: for a moment both logs may believe that they continue, but never
///         that both end. The length is counted in doublings; otherwise each of two logs that grow
///         equally fast would see the other as shorter forever.
struct LogRank {
  std::uint8_t recoveries = 0;
  std::uint8_t most_voters = 0;
  std::uint8_t doublings = 0;
  LogId log;  // begins with the time at which the log was begun (new_log_id())

  bool operator==(const LogRank&) const = default;
  [[nodiscard]] bool outranks(const LogRank& other) const {
    const auto grown = [](const LogRank& rank) {
      return std::tuple(rank.recoveries, rank.most_voters, rank.doublings);
    };
    return grown(*this) != grown(other) ? grown(*this) > grown(other) : log < other.log;
  }
};

/// `committed`: how far the log is committed, and by which voters, as far as this member knows.
inline LogRank rank_of(const LogId& log, const raft::Membership& membership,
                       raft::Index committed) {
  const std::uint64_t own = raft::distance(membership.inherited, committed);
  return {.recoveries = membership.recoveries,
          .most_voters = membership.most,
          .doublings = static_cast<std::uint8_t>(std::bit_width(own)),
          .log = log};
}

/// Half of a log's id identifies the member that drew it. If that member was stopped between saving
/// the id and storing the first entry, it can begin the same log again, and no other member
/// mistakes a log for an unbegun one of its own.
inline std::uint64_t log_mark(raft::VoterId voter, std::uint64_t drawn) {
  return hash_combine(drawn, raft::number(voter));
}
/// Ids ascend with the time at which the logs were begun. `random`: its low bits are used.
inline LogId new_log_id(raft::VoterId voter, std::uint64_t unix_seconds, std::uint64_t random) {
  constexpr unsigned random_bits = 30;
  const std::uint64_t mask = (std::uint64_t{1} << random_bits) - 1;
  const std::uint64_t high = (unix_seconds << random_bits) | (random & mask);
  return {.high = high, .low = log_mark(voter, high)};
}

}  // namespace rollcall::consensus
