// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/error.hpp"
#include "rollcall/groups.hpp"

/// What a candidate asks the cluster, and what it learns.
namespace rollcall::election {

enum class Action : std::uint8_t {
  read,  // linearizable
  join,
  renew,
  release,
  // For a worker with shards; see ShardLedger.
  hand_over,
  drain,
  // The program asks for this one itself.
  set_meta
};

struct Request {
  Action action = Action::read;
  /// For all but a read and a join.
  std::uint64_t incarnation = 0;
  /// For a hand-over: the shards that the worker has released.
  std::vector<HeldShard> shards = {};
  /// For a renewal or a release: the work was stopped because the lease could not be renewed in
  /// time.
  bool has_lapsed = false;
};

/// Whose join created the entry that has the candidate's id.
enum class Creator : std::uint8_t { unknown, self, other };

/// The place of the candidate's id in one view of its group.
struct Position {
  /// 0 if the agent does not tell. The answer to a read always has it, if the group exists.
  std::uint64_t view = 0;
  /// Of the entry with this id; 0 if there is none. After a join, 0 unless that join created it.
  std::uint64_t incarnation = 0;
  /// It is the leader, or within the group's limit.
  bool leads = false;
  /// The id of the leader; empty if there is none, or if the agent does not tell.
  std::string leader = {};
  /// After a read.
  Creator creator = Creator::unknown;
  /// This view comes from a recovery, which gives every entry a new incarnation.
  bool is_renumbered = false;
  /// After a join or a renewal: the agent watches the candidate's process.
  bool is_watched = false;
  /// What the entry owns in a group with shards, by number.
  std::vector<HeldShard> shards = {};
  /// It gets no more shards. Without shards, it should stop, and its lease is not renewed any more.
  bool is_draining = false;
};

/// Error::field of a renewal that is refused because the lease is drained.
inline constexpr std::string_view drained_field = "draining";

/// Errors: unknown_member, if the incarnation has ended; timeout, if the outcome is unknown;
///         closed, if no request can succeed any more. After all others, nothing has changed.
using Answer = std::expected<Position, Error>;

}  // namespace rollcall::election
