// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "election/election.hpp"
#include "rollcall/shards.hpp"

namespace rollcall::election {

/// A worker's side of a group with shards: which shards it may work on, what its program has been
/// told, and which releases the cluster has yet to confirm. Its Election holds the lease and has
/// the latest position. It does no I/O and reads no clock.
///
/// The worker may work on a shard while its lease is valid, a position has granted it, and the
/// program has not released that grant. An old position is safe, because a grant ends only with the
/// release or the lease.
///
/// The driver calls send() at next_request_at(), and on_answer() exactly once for each request.
/// These requests do not wait for those of the Election.
///
/// Limits:  two entries a shard. Events are not queued, but derived when they are taken.
/// Threads: none; the caller serialises calls.
class ShardLedger {
 public:
  /// Of one request.
  static constexpr std::size_t releases_max = 256;

  /// The election must outlive the ledger.
  ShardLedger(Election& election, Duration ttl) : election_(election), terms_{.ttl = ttl} {}

  // For the program.
  [[nodiscard]] std::map<std::uint32_t, std::uint64_t> held(Instant now) const;
  /// 0 if the worker must not work on the shard.
  [[nodiscard]] std::uint64_t token(std::uint32_t shard, Instant now) const;
  [[nodiscard]] bool has_events(Instant now) const {
    return election_.has_unseen_loss() || working_set(now) != told_;
  }
  /// The losses come first.
  std::vector<ShardEvent> take(Instant now);
  /// As ShardWorker::release().
  bool release(std::uint32_t shard, std::uint64_t token);
  /// This also applies after the worker has joined again.
  void drain();
  /// Counts the releases and drains, so that a driver can tell cheaply that there is more to send.
  [[nodiscard]] std::uint64_t orders() const { return orders_; }

  // For the driver.
  /// `never` while an answer is awaited, or if there is nothing to do.
  [[nodiscard]] Instant next_request_at() const;
  Request send();
  void on_answer(const Answer& answer, Instant now);

 private:
  /// Sorted by number.
  using Shards = std::vector<HeldShard>;

  /// What the latest position grants, whether or not the lease is valid.
  [[nodiscard]] const Shards& granted() const;
  [[nodiscard]] bool may_work(Instant now) const;
  [[nodiscard]] Shards working_set(Instant now) const;
  [[nodiscard]] bool is_released(const HeldShard& grant) const;
  [[nodiscard]] bool must_drain() const;

  Election& election_;
  LeaseTerms terms_;
  Shards told_;
  /// The latest token of each shard that this incarnation has released. It stays after the cluster
  /// has confirmed the release, because an agent that is behind may report the grant again.
  std::map<std::uint32_t, std::uint64_t> released_;
  std::uint64_t released_by_ = 0;
  bool wants_drain_ = false;
  std::uint64_t orders_ = 0;
  Instant due_at_{};  // never while a request is open
};

}  // namespace rollcall::election
