// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "client/election/election.hpp"
#include "client/election/gain_pace.hpp"
#include "rollcall/shards.hpp"

namespace rollcall::election {

/// A worker's side of a group with shards: which shards it may work on, what its program has been
/// told, and which releases the cluster has yet to confirm. Its Election holds the lease and has
/// the latest position. It does no I/O and reads no clock.
///
/// The worker may work on a shard while its lease is valid, a position has granted it, and the
/// program has not released that grant. An old position is safe, because a grant ends only with the
/// release or the lease. A shard that the program has not seen is released as soon as it is asked
/// for.
///
/// The driver calls send() at next_request_at(), and on_answer() exactly once for each request.
/// These requests do not wait for those of the Election.
///
/// Limits:  one record a shard. Events are not queued, but derived when they are taken.
/// Threads: none; the caller serialises calls.
class ShardLedger {
 public:
  /// Of one request.
  static constexpr std::size_t releases_max = 256;
  /// A shard that was given up without an ask, as after a failure, is kept from the program for a
  /// while if it comes back. That backoff doubles with each repeat.
  static constexpr Duration backoff_min = std::chrono::milliseconds(100);
  static constexpr Duration backoff_max = std::chrono::seconds(30);

  using Tokens = std::map<std::uint32_t, std::uint64_t>;

  /// The election must outlive the ledger.
  ShardLedger(Election& election, const CandidateOptions& options);

  // For the program. Each of these counts as progress.
  /// Losses come first, then asks, then a few gains.
  std::vector<ShardEvent> take(Instant now);
  /// As held() and token(), but the program may work on what they return.
  Tokens show_held(Instant now);
  std::uint64_t show_token(std::uint32_t shard, Instant now);
  /// As ShardWorker::release().
  bool release(std::uint32_t shard, std::uint64_t token, Instant now);
  /// This also applies after the worker has joined again.
  void drain();
  /// Around a function that works on a gained shard. Meanwhile that shard is not gained again, and
  /// the program makes progress only if each such function calls show_token(). A function that
  /// outlasts the loss of its shard by a TTL hangs, and its shard is given up if it comes back.
  void begin_work(std::uint32_t shard, std::uint64_t token, Instant now);
  /// Releases the shard, also after a failure, because another worker may do better. Returns its
  /// backoff.
  Duration end_work(std::uint32_t shard, Instant now);

  [[nodiscard]] Tokens held(Instant now) const;
  /// 0 if the worker must not work on the shard.
  [[nodiscard]] std::uint64_t token(std::uint32_t shard, Instant now) const;
  /// Whether the program should call take().
  [[nodiscard]] bool has_events(Instant now) const;
  [[nodiscard]] bool has_work() const { return work_count_ > 0; }
  /// Functions run, and none that was told to stop with them has returned. So the whole program
  /// may hang.
  [[nodiscard]] bool may_hang() const { return has_work() && !has_heeded_stop_; }
  /// Counts what the program has ordered, so that a driver can tell cheaply that it has more to do.
  [[nodiscard]] std::uint64_t orders() const { return orders_; }

  // For the driver.
  /// When a backoff ends, so that has_events() may change.
  [[nodiscard]] Instant next_event_at(Instant now) const;
  /// `never` while an answer is awaited, or if there is nothing to do.
  [[nodiscard]] Instant next_request_at() const;
  Request send();
  void on_answer(const Answer& answer, Instant now);

 private:
  /// The numbers are tokens, or 0.
  struct Record {
    /// Reported as gained, and neither released nor reported as lost since.
    std::uint64_t told = 0;
    /// Returned by show_held() or show_token(), and likewise.
    std::uint64_t shown = 0;
    /// Between begin_work() and end_work().
    std::uint64_t working = 0;
    /// The latest that this incarnation has released. It stays after the cluster has confirmed the
    /// release, because an agent that is behind may report the grant again.
    std::uint64_t released = 0;
    bool is_ask_told = false;
    /// Its function hangs, but others have returned, so the worker goes on without it.
    bool is_excused = false;
    std::uint64_t gained_in = 0;  // the number of that take()
    Instant progress_at{};        // of the work
    Instant lost_at{};
    Duration backoff{};
    Instant backoff_until{};

    [[nodiscard]] bool is_seen() const { return told != 0 || shown != 0 || working != 0; }
    /// The function goes on, although it was told of a loss.
    [[nodiscard]] bool is_lingering() const { return working != 0 && told != working; }
  };

  /// What the latest position grants, whether or not the lease is valid. Sorted by number.
  [[nodiscard]] std::span<const HeldShard> granted() const;
  [[nodiscard]] const HeldShard* grant_of(std::uint32_t shard) const;
  [[nodiscard]] bool is_released(const HeldShard& grant) const;
  [[nodiscard]] bool must_release(const HeldShard& grant) const;
  [[nodiscard]] bool may_work(const HeldShard& grant, Instant now) const;
  [[nodiscard]] bool must_drain() const;
  [[nodiscard]] bool is_blocked(const HeldShard& grant, Instant now) const;

  void note_progress(Instant now);
  void take_losses(std::vector<ShardEvent>& events, Instant now);
  void take_gains(std::vector<ShardEvent>& events, Instant now);
  void mark_released(const HeldShard& grant);
  void forget(std::uint32_t shard, std::uint64_t token);
  void back_off(std::uint32_t shard, Instant now);
  void check_invariants() const;

  Election& election_;
  LeaseTerms terms_;
  bool has_progress_timeout_;
  GainPace pace_;
  std::vector<Record> records_;  // by shard
  std::uint64_t takes_ = 0;
  std::size_t told_count_ = 0;
  std::size_t work_count_ = 0;
  std::uint64_t released_by_ = 0;
  bool has_heeded_stop_ = false;
  bool wants_drain_ = false;
  std::uint64_t orders_ = 0;
  Instant due_at_{};  // never while a request is open
};

}  // namespace rollcall::election
