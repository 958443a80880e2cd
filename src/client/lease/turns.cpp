// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/turns.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/errors.hpp"
#include "client/lease/seat.hpp"
#include "client/lease/shard_threads.hpp"
#include "protocol/registry/limits.hpp"
#include "system/io/process/exceptions.hpp"

namespace rollcall::lease {
namespace {

/// Leaves the queue first, because that answer names the present holder.
Error give_up(Candidate& candidate, Seat& seat) {
  const std::optional<Error> error = candidate.error();
  candidate.resign();
  seat.await_leaving(seat.request_timeout());
  const CandidateOptions& options = seat.options();
  const std::string what = (options.needs_turn ? "did not get the lock " : "did not join ") +
                           options.group + " in time: ";
  if (error) {
    return {.code = ErrorCode::timeout,
            .message = what + error->message,
            .is_held = error->code == ErrorCode::name_in_use};
  }
  const Candidate::Status status = candidate.status();
  if (!status.has_left) {
    return {ErrorCode::timeout, what + "the cluster has stopped answering, so it may be free"};
  }
  const std::string& leader = status.leader;
  const std::string holder = leader.empty() || leader == options.id ? "another process" : leader;
  const std::string others = options.limit == 1
                                 ? " holds it"
                                 : " and " + std::to_string(options.limit - 1) + " more hold it";
  return {.code = ErrorCode::timeout, .message = what + holder + others, .is_held = true};
}

template <class Result>
std::expected<Result, Error> after_first_turn(std::expected<Candidate, Error> candidate,
                                              std::optional<Duration> timeout) {
  if (!candidate) return std::unexpected(std::move(candidate).error());
  const auto token = await_turn(*candidate, timeout);
  if (!token) return std::unexpected(token.error());
  if constexpr (std::same_as<Result, Lock>) {
    return Lock(*std::move(candidate), *token);
  } else {
    return Result(*std::move(candidate));
  }
}

std::expected<Candidate, Error> stand_as_worker(const Stand& stand, const std::string& group,
                                                const ShardOptions& options) {
  if (auto error = shard_count_error(options.count)) return std::unexpected(*std::move(error));
  return stand({.group = group,
                .id = options.id,
                .address = options.address,
                .meta = options.meta,
                .ttl = options.ttl,
                .ends_with_process = options.ends_with_process,
                .shards = options.count,
                .hand_over_time = options.hand_over_time,
                .balance_after = options.balance_after,
                .progress_timeout = options.progress_timeout});
}

}  // namespace

std::expected<std::uint64_t, Error> await_turn(Candidate& candidate,
                                               std::optional<Duration> timeout,
                                               const std::stop_token& stop) {
  Seat* const seat = Seat::of(candidate);
  if (seat == nullptr) return std::unexpected(Seat::why_missing(candidate));
  const Instant now = lease_now();
  auto token = seat->await_turn(timeout && *timeout < never - now ? now + *timeout : never, stop);
  if (token == 0U && timeout) {
    token = seat->await_turn(lease_now() + seat->overtime(*timeout), stop);
  }
  if (token == 0U) return std::unexpected(give_up(candidate, *seat));
  return token;
}

std::optional<Error> shard_count_error(std::uint64_t count) {
  if (count >= 1 && count <= registry::shards_per_group_max) return std::nullopt;
  return invalid_option("count", "found " + std::to_string(count) + "; allowed: 1 to 4096");
}

std::expected<Lock, Error> take_lock(const Stand& stand, const std::string& name,
                                     const LockOptions& options) {
  return after_first_turn<Lock>(stand({.group = name,
                                       .id = options.id,
                                       .ttl = options.ttl,
                                       .ends_with_process = options.ends_with_process,
                                       .leads_once = true,
                                       .limit = options.limit,
                                       .progress_timeout = options.progress_timeout}),
                                options.timeout);
}

std::expected<GroupMembership, Error> join_as_member(const Stand& stand, const std::string& group,
                                                     const MembershipOptions& options) {
  return after_first_turn<GroupMembership>(stand({.group = group,
                                                  .id = options.id,
                                                  .address = options.address,
                                                  .meta = options.meta,
                                                  .ttl = options.ttl,
                                                  .ends_with_process = options.ends_with_process,
                                                  .ends_with_member = options.ends_with_member,
                                                  .needs_turn = false}),
                                           options.timeout);
}

std::expected<ShardWorker, Error> join_as_worker(const Stand& stand, const std::string& group,
                                                 const ShardOptions& options) {
  return after_first_turn<ShardWorker>(stand_as_worker(stand, group, options), options.timeout);
}

std::expected<void, Error> run_shards(const Stand& stand, const std::string& group,
                                      const ShardWork& work, const ShardOptions& options,
                                      const std::stop_token& stop) {
  if (!work) return std::unexpected(invalid_option("work", "it must not be empty"));
  return io::or_error([&]() -> std::expected<void, Error> {
    auto worker = stand_as_worker(stand, group, options);
    if (!worker) return std::unexpected(std::move(worker).error());
    const auto joined = await_turn(*worker, options.timeout, stop);
    if (stop.stop_requested()) return {};
    if (!joined) return std::unexpected(joined.error());
    return ShardThreads(*Seat::of(*worker), work).run(stop);
  });
}

}  // namespace rollcall::lease

namespace rollcall {

std::expected<void, Error> Lock::release() {
  lease::Seat* const seat = lease::Seat::of(candidate_);
  if (seat == nullptr) return std::unexpected(lease::Seat::why_missing(candidate_));
  const bool was_held = is_held();
  candidate_.resign();
  seat->await_leaving(seat->request_timeout());
  if (was_held) return {};
  return std::unexpected(Error{
      ErrorCode::not_allowed, "this process did not hold the lock " + seat->group() + " any more"});
}

}  // namespace rollcall
