// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "protocol/registry/types.hpp"

namespace rollcall::registry {

/// Which worker owns which shard of one group. Workers are named by their Member::standing.
///
/// A shard leaves its owner in two ways only: the owner releases it, or the owner's lease ends.
/// place() then grants it to the active worker with the fewest shards. That happens in the same
/// view, so a shard is without an owner only while no worker is active.
///
/// Limits: a change costs O(workers log workers), plus O(log workers) for each shard that it
/// touches.
class ShardTable {
 public:
  struct Shard {
    std::uint64_t owner = 0;  // 0: none
    /// Of the latest grant, also while there is no owner.
    std::uint64_t token = 0;
    /// The owner should release it. An ask is never taken back.
    bool is_asked = false;
  };
  struct Worker {
    WorkerState state = WorkerState::active;
    std::set<std::uint32_t> shards;
    std::size_t asked = 0;
    /// The latest view in which it released a shard without an ask; 0 before version 6.
    std::uint64_t gave_up_in = 0;
    /// The older worker whose departure gave it most of its shards; 0 before version 6.
    std::uint64_t replaces = 0;

    /// Its share once it has released what it was asked for.
    [[nodiscard]] std::size_t kept() const { return shards.size() - asked; }
  };

  explicit ShardTable(std::uint32_t count);

  /// Changes these rules for good:
  /// - A shard that is released without an ask goes to another active worker, if there is one.
  /// - Ties between workers go by a hash of the group's name, and no longer to the oldest. Workers
  ///   that have given up a shard come last.
  /// - If there are fewer shards than workers, the first in that order get them.
  /// - A worker is asked first for the shards that it has had for longest, so one that was passed
  ///   on to it does not go straight back.
  /// - If a worker that has replaced another leaves too, its shards go to workers older than that
  ///   one. Otherwise a program that crashes in a loop would pass them from each life to the next.
  void use_version_6(std::string_view group);
  [[nodiscard]] bool has_version_6() const { return seed_.has_value(); }

  [[nodiscard]] const std::vector<Shard>& shards() const { return shards_; }
  [[nodiscard]] const std::map<std::uint64_t, Worker>& workers() const { return workers_; }
  [[nodiscard]] std::size_t unowned() const { return free_.size(); }
  /// How often a shard was granted after its first time.
  [[nodiscard]] std::uint64_t moves() const { return moves_; }
  /// The shards to ask for next, to even out the shares: at most a tenth of all, and none from a
  /// worker that has not yet released the last ones.
  [[nodiscard]] std::vector<std::uint32_t> next_asks() const;

  void add_worker(std::uint64_t worker, WorkerState state = WorkerState::active,
                  std::uint64_t gave_up_in = 0, std::uint64_t replaces = 0);
  void remove_worker(std::uint64_t worker);
  // These return whether anything has changed.
  bool release(std::uint64_t worker, const Grant& grant);
  /// A condemned worker stays condemned.
  bool set_state(std::uint64_t worker, WorkerState state);
  bool rebalance();
  /// Grants all shards that have no owner. It ends each change; `token` is the new view's number.
  void place(std::uint64_t token);
  /// Gives all shards this token.
  void renumber(std::uint64_t token);

  /// For a snapshot, after the workers. False if the shard breaks a rule.
  bool restore(std::uint32_t number, const Shard& shard);
  void restore_moves(std::uint64_t moves) { moves_ = moves; }

  /// Whole-state facts that hold after each place(), for tests and simulation; O(shards).
  void check_invariants(std::uint64_t view) const;

 private:
  /// Why shards are free. The next place() uses it up. The numbers are workers, or 0.
  struct Causes {
    std::uint64_t giver = 0;   // has released a shard without an ask
    std::uint64_t leaver = 0;  // the youngest that has left with shards
    /// The oldest that such a worker had replaced.
    std::uint64_t replaced = 0;

    bool operator==(const Causes&) const = default;
  };

  /// The active workers, in the order that breaks ties.
  [[nodiscard]] std::vector<std::uint64_t> ranked_workers() const;
  [[nodiscard]] std::vector<std::uint32_t> in_order_of_asking(const Worker& worker) const;
  [[nodiscard]] std::vector<std::uint64_t> takers() const;
  void check_worker(std::uint64_t standing, std::uint64_t view) const;
  void ask(std::uint32_t number);
  void take_away(std::uint32_t number);

  std::vector<Shard> shards_;
  std::map<std::uint64_t, Worker> workers_;
  std::set<std::uint32_t> free_;
  std::uint64_t moves_ = 0;
  std::optional<std::uint64_t> seed_;  // of the ties, since version 6
  Causes causes_;
};

}  // namespace rollcall::registry
