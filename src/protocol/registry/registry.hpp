// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/ids.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/group_table.hpp"
#include "protocol/registry/history.hpp"
#include "protocol/registry/losses.hpp"
#include "protocol/registry/removed_lives.hpp"
#include "protocol/registry/responsibility.hpp"
#include "protocol/registry/sessions.hpp"
#include "protocol/registry/snapshot_image.hpp"
#include "protocol/registry/types.hpp"
#include "protocol/registry/usage.hpp"

namespace rollcall::registry {

/// What the log hands over once it is committed.
struct Committed {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  Bytes command;
  /// By this member's clock. It dates the turns before version 7, whose commands have no time.
  WallTime seen_at = {};
};

/// A worker's lease is not renewed any more.
struct Condemnation {
  std::string group;
  std::string id;
  std::uint64_t view = 0;
  /// It did not release its shards in time. Otherwise somebody has removed it.
  bool was_stuck = false;
};

/// The result of one command: the answer for the proposer, and the changes for watchers.
struct Applied {
  Result result;
  std::vector<ViewDelta> changes;  // at most one a group
  /// A join that said nothing new: no view, but the lease has another name and begins again.
  std::optional<LeaseName> renewed;
  /// All groups have other numbers, with gaps: readers must look anew.
  bool is_renumbered = false;
  /// Each worker is named only once in its life.
  std::vector<Condemnation> condemned;
  std::vector<Loss> losses;
  /// A drain makes no view.
  std::vector<MemberName> drained;
};

enum class RestoreError : std::uint8_t {
  foreign,        // no snapshot of a registry at all
  too_new,        // of a later version of rollcall
  torn,           // cut short, or not what was written
  other_cluster,  // of another cluster
  invalid,        // whole, but with contents that no registry has
};
std::string_view to_text(RestoreError error);

/// Why the deltas of a group cannot be given.
enum class WatchError : std::uint8_t {
  no_such_group,
  too_old,    // forgotten: begin again with the present view
  in_future,  // this replica has not got so far; wait, or ask another
};

/// The replicated state: named groups with their members and views, as produced by the committed
/// commands.
///
/// It is deterministic and has no clock: the leader decides whether a lease has expired or a member
/// has failed, and this arrives as a command. Two registries that applied the same commands are
/// equal, and produce the same snapshot, byte for byte.
///
/// A group is created with its first member. An empty group keeps its number. At a limit, the group
/// that has been empty for longest is forgotten, and no new group starts below its number: a view
/// number is a fencing token, whatever happens to the group.
///
/// A client that joins the group `auto` is added to the group that already has its id; otherwise to
/// the smallest group of clients (the first by name, if several are equal); otherwise to `default`.
/// The result says which.
///
/// The conditions of joins, drains and dismissals are in conditions.hpp.
///
/// A group may have a limit of holders, or shards (Terms). A worker with shards is removed only
/// when its lease expires or it names that lease. Any other removal condemns it, because it may
/// still work.
///
/// Order:   apply() in the order of the log; indexes grow (checked), gaps are the log's own
///          entries. Errors:  committed bytes are only an error if they come from a later version,
///          which must stop this replica before it diverges from the others. A refused command
///          creates no view.
/// Limits:  limits.hpp. A command costs O(log members) for each member that it names.
/// Threads: none; the caller serialises calls.
class Registry {
 public:
  /// `cluster` names the cluster for good: snapshots of others are refused.
  explicit Registry(LifeId cluster);

  /// Too new: nothing has happened, and nothing may be applied any more by this program.
  [[nodiscard]] std::expected<Applied, CommandError> apply(const Committed& entry);

  // --- what is agreed ---
  /// Of the latest command that was applied.
  [[nodiscard]] std::uint64_t term() const { return term_; }
  [[nodiscard]] std::uint64_t index() const { return index_; }
  [[nodiscard]] const LifeId& cluster_id() const { return cluster_id_; }
  /// Another cluster takes over what was agreed here.
  void set_cluster(const LifeId& cluster) { cluster_id_ = cluster; }
  /// By name; `cluster` is always there.
  [[nodiscard]] const GroupTable::ByName& groups() const { return groups_.all(); }
  [[nodiscard]] const Group* find(std::string_view group) const { return groups_.find(group); }
  [[nodiscard]] const Member* find_member(const MemberName& name) const;
  /// Whether that incarnation is gone for certain. One that is not found may also be still to come.
  [[nodiscard]] bool has_ended(const MemberName& name) const;
  /// The result of a command that names a member which is not there.
  [[nodiscard]] Result missing(const MemberName& name) const;
  [[nodiscard]] const Group& cluster() const { return *find(cluster_group); }
  [[nodiscard]] Usage usage() const;
  /// Whether it is beyond the limits of snapshots before version 4.
  [[nodiscard]] bool is_wide() const;
  /// Whether a command of version 5 or later was ever applied. Snapshots then have terms and
  /// shards.
  [[nodiscard]] bool has_version_5() const { return has_version_5_; }
  /// Whether a command of version 6 was ever applied. From that command on, shards are placed as
  /// ShardTable::use_version_6() says.
  [[nodiscard]] bool has_version_6() const { return has_version_6_; }
  /// Whether a command of version 7 was ever applied. Only then may a member write that version.
  [[nodiscard]] bool has_version_7() const { return has_version_7_; }
  /// By name, also those without members.
  [[nodiscard]] const std::set<std::string_view>& sharded_groups() const {
    return groups_.sharded();
  }
  /// Whether ordinary commands can add this many members and content_bytes().
  [[nodiscard]] bool has_room(std::size_t members, std::size_t bytes) const;
  [[nodiscard]] std::size_t member_count() const { return member_count_; }
  /// The cluster member that looks after a client; empty: the cluster has no members.
  [[nodiscard]] std::string_view responsible(std::string_view group, std::string_view id) const {
    return responsibility_.of(group, id);
  }
  /// The same for a client with this check, which may have to run on one host.
  [[nodiscard]] std::string_view responsible(std::string_view group, std::string_view id,
                                             const Check& check) const {
    const auto local = parse_local_check(check);
    return local ? responsibility_.of(group, id, *local) : responsible(group, id);
  }
  /// The latest of that name that was removed; null: none is known.
  [[nodiscard]] const Life* removed_life(std::string_view id) const {
    return removed_lives_.find(id);
  }
  /// Whether this life of a cluster member was removed: it must come back as a new one.
  [[nodiscard]] bool is_removed(std::string_view id, const Life& life) const {
    return removed_lives_.contains(id, life);
  }

  /// Whether the answers to this client's requests are kept: its session has begun, and is not
  /// forgotten.
  [[nodiscard]] bool has_session(const LifeId& client) const { return sessions_.contains(client); }
  [[nodiscard]] const Sessions& sessions() const { return sessions_; }

  /// Whether that log would be a reason to lift the numbers; see Renumber.
  [[nodiscard]] bool is_news(const LifeId& log, bool is_led) const;

  // --- for readers that resume ---
  /// The first `count_max` changes after view `after`, oldest first; none if that is the present
  /// view. `older` continues the history backwards.
  [[nodiscard]] std::expected<std::vector<ViewDelta>, WatchError> deltas_since(
      std::string_view group, std::uint64_t after, std::size_t count_max = SIZE_MAX,
      std::span<const History> older = {}) const;
  /// The views after number `after`, whole, oldest first: those still known, at most the latest
  /// `count_max`. O(views x members).
  [[nodiscard]] std::vector<View> views_since(std::string_view group, std::uint64_t after,
                                              std::size_t count_max,
                                              std::span<const History> older = {}) const;
  /// The changes of clients' groups. No result depends on them, so members may keep more or fewer.
  [[nodiscard]] const History& history() const { return history_; }
  [[nodiscard]] History& history() { return history_; }

  // --- snapshots ---
  /// `history_bytes` shortens history() as History::page_before() does.
  [[nodiscard]] SnapshotImage image(std::size_t history_bytes = SIZE_MAX) const;
  [[nodiscard]] ByteVector snapshot(std::size_t history_bytes = SIZE_MAX) const {
    return image(history_bytes).next_piece(SIZE_MAX);
  }
  /// An error leaves nothing half done: there is no registry.
  [[nodiscard]] static std::expected<Registry, RestoreError> restore(Bytes snapshot,
                                                                     const LifeId& cluster);

  /// Whole-state facts, for tests and simulation; O(members).
  void check_invariants() const;

 private:
  struct SnapshotReader;

  void begin_version_6();
  // frozen/conversion.cpp
  void begin_version_7();
  /// Gives all members the states that follow from their records and marks.
  void derive_states();
  void read_mark(std::string_view group_of_marks, const Record& mark, Applied& applied);
  void drop_marks();

  Applied run(Command& command);
  Result run(Join& join, Applied& applied);
  Result run(const Leave& leave, Applied& applied);
  Result run(const Evict& evict, Applied& applied);
  Result run(const ChangeCluster& change, Applied& applied);
  Result run(const Renumber& renumber, Applied& applied);
  Result run(const ReleaseShards& release, Applied& applied);
  Result run(const SetWorker& change, Applied& applied);
  Result run(const Rebalance& rebalance, Applied& applied);
  Result run(const SetVersion& version, Applied& applied);
  // registry_leases.cpp
  Result run(const Dismiss& dismiss, Applied& applied);
  Result run(const Drain& command, Applied& applied);
  Result run(const SetMeta& change, Applied& applied);
  Result run(const ReportLapse& report, Applied& applied);
  /// Returns whether that is news.
  bool drain(Group& group, const Member& member, Applied& applied);
  enum class Condemned : std::uint8_t { removed, stuck };
  /// Returns whether that is news. The caller then makes the group's next view.
  static bool condemn(Group& group, const Member& worker, Condemned why, Applied& applied);

  [[nodiscard]] std::optional<Status> refusal_of(const Group& group, const Join& join) const;
  Result commit_shards(Group& group, bool has_changed, Applied& applied);
  Result join_group(Group& group, const MemberSpec& spec, ViewDelta& draft);
  Result renew(Group& group, const Member& member, const MemberSpec& spec, ViewDelta& draft);
  Status replace_life(Group& group, const Member& member, const MemberSpec& spec, ViewDelta& draft);
  Record record_of(const MemberSpec& spec);
  [[nodiscard]] bool may_use_reserve() const;
  [[nodiscard]] bool may_resize(std::size_t bytes_before, std::size_t bytes_after) const;
  Status add(Group& group, const MemberSpec& spec, ViewDelta& draft);
  void insert(Group& group, const MemberSpec& spec, ViewDelta& draft);
  void remove(Group& group, const Member& member, Cause cause, ViewDelta& draft);
  Status join_cluster(Group& cluster, const MemberSpec& spec, ViewDelta& draft);
  /// Does nothing if the draft is empty.
  void commit(Group& group, ViewDelta& draft, Applied& applied);
  void make_view(Group& group, ViewDelta& draft, Applied& applied);

  [[nodiscard]] Stamp stamp() const { return {term_, index_, time_, has_version_7_}; }

  Group* find_or_make(std::string_view name);
  [[nodiscard]] bool has_too_many_empty_groups() const;
  bool forget_an_empty_group();
  [[nodiscard]] const History& history_of(std::string_view group) const;
  [[nodiscard]] History& history_of(std::string_view group);
  /// The known changes after that view, newest first.
  [[nodiscard]] std::vector<Bytes> encoded_since(const Group& group, std::uint64_t after,
                                                 std::span<const History> older) const;

  LifeId cluster_id_;
  std::uint64_t term_ = 0;
  std::uint64_t index_ = 0;
  WallTime time_;  // of the latest command that had one
  GroupTable groups_;
  std::size_t member_count_ = 0;
  std::size_t content_bytes_ = 0;
  /// The highest number of any group that was forgotten; new ones begin above it.
  std::uint64_t forgotten_number_ = 0;
  bool has_version_5_ = false;
  bool has_version_6_ = false;
  bool has_version_7_ = false;
  History cluster_history_;
  History history_;
  Sessions sessions_;
  RemovedLives removed_lives_;
  /// Other logs whose numbers are not given again, and whether they had a leader; the latest last.
  std::vector<std::pair<LifeId, bool>> met_logs_;
  Responsibility responsibility_;  // follows from the group `cluster`

  // Not part of the state: the command that is being applied, and a buffer. Their memory is reused.
  Command command_;
  ByteVector encoded_;
};

}  // namespace rollcall::registry
