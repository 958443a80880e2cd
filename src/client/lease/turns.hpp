// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include "base/time.hpp"
#include "rollcall/group_membership.hpp"
#include "rollcall/lock.hpp"
#include "rollcall/shards.hpp"

/// Locks, memberships and workers are candidates whose caller waits for their first turn.
namespace rollcall::lease {

/// Client::lead() or Agent::lead().
using Stand = std::function<std::expected<Candidate, Error>(const CandidateOptions&)>;

std::expected<Lock, Error> take_lock(const Stand& stand, const std::string& name,
                                     const LockOptions& options);
std::expected<GroupMembership, Error> join_as_member(const Stand& stand, const std::string& group,
                                                     const MembershipOptions& options);
std::expected<ShardWorker, Error> join_as_worker(const Stand& stand, const std::string& group,
                                                 const ShardOptions& options);
std::expected<void, Error> run_shards(const Stand& stand, const std::string& group,
                                      const ShardWork& work, const ShardOptions& options,
                                      const std::stop_token& stop);

/// Returns the candidate's token. After a timeout or a stop request, the candidate has resigned.
std::expected<std::uint64_t, Error> await_turn(Candidate& candidate,
                                               std::optional<Duration> timeout,
                                               const std::stop_token& stop = {});
/// In CandidateOptions, 0 would mean a group without shards.
std::optional<Error> shard_count_error(std::uint64_t count);

}  // namespace rollcall::lease
