// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "protocol/registry/shard_table.hpp"
#include "protocol/registry/types.hpp"

namespace rollcall::registry {

/// The log entry that makes a view.
struct Stamp {
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  WallTime time = {};
  bool has_version_7 = false;
};

/// One named group: its members in the order of their standing, and the number of its view.
///
/// A change is drafted member by member and becomes one view with commit().
///
/// Order:  the longest-standing member first; it leads.
/// Limits: the caller asks members_per_group_max before it adds.
class Group {
 public:
  /// `number`: of the view before the first.
  Group(std::string name, std::uint64_t number) : name_(std::move(name)), number_(number) {}
  // The index points into the members: a move takes both along, a copy would not.
  Group(Group&&) = default;
  Group& operator=(Group&&) = default;
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;
  ~Group() = default;

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::uint64_t number() const { return number_; }
  [[nodiscard]] Cause cause() const { return cause_; }
  /// Of the log entry that made the present view.
  [[nodiscard]] std::uint64_t term() const { return term_; }
  [[nodiscard]] std::uint64_t index() const { return index_; }
  [[nodiscard]] std::size_t size() const { return members_.size(); }
  [[nodiscard]] bool is_empty() const { return members_.empty(); }
  /// By standing, the longest first.
  [[nodiscard]] const std::map<std::uint64_t, Member>& members() const { return members_; }
  [[nodiscard]] const Member* find(std::string_view id) const;
  /// Null: nobody is there.
  [[nodiscard]] const Member* leader() const;
  /// `auto` does not add members to it, because its leader, or the last one that it had, asked for
  /// that (base/leading.hpp), or takes turns.
  [[nodiscard]] bool is_reserved() const { return is_reserved_; }
  /// Whether its leader takes turns, or the last one that it had.
  [[nodiscard]] bool takes_turns() const { return takes_turns_; }
  [[nodiscard]] std::size_t drained_count() const { return drained_count_; }
  /// The standing of the waiter that leads next; 0 for the next in line.
  [[nodiscard]] std::uint64_t successor() const { return successor_; }
  /// False if no member has taken its lease through that agent. An empty name stands for the agents
  /// that are not known. It reads no member, so it is quick but can be true without reason.
  [[nodiscard]] bool may_have_lease_of(std::string_view agent) const;
  [[nodiscard]] View view(std::size_t listed_max = SIZE_MAX) const;

  /// An empty group still has the terms of its last members.
  [[nodiscard]] Terms terms() const { return sharing_ ? sharing_->terms : Terms(); }
  /// Whether the member is among the first Terms::limit.
  [[nodiscard]] bool is_holder(const Member& member) const;
  /// Null unless the group has shards and members.
  [[nodiscard]] const ShardTable* shards() const {
    return sharing_ ? sharing_->shards.get() : nullptr;
  }
  [[nodiscard]] ShardTable* shards() { return sharing_ ? sharing_->shards.get() : nullptr; }
  [[nodiscard]] bool is_condemned(const Member& member) const;
  /// Its lease is not renewed any more.
  [[nodiscard]] bool must_run_out(const Member& member) const {
    return member.state.is_drained || is_condemned(member);
  }
  /// A lease that is drained, or a worker that is.
  [[nodiscard]] bool is_draining(const Member& member) const;
  /// Empty if the member waits, or if the time is not known.
  [[nodiscard]] std::optional<WallTime> held_since(const Member& member) const;
  /// The holders that were waiters before the present view, which is this one.
  [[nodiscard]] std::vector<const Member*> successors_in(const ViewDelta& view) const;

  /// Only the times may change while there are members. Call add() next if there are none.
  void set_terms(const Terms& terms);
  /// Adds a member at the end of the order, after removing any member with the same id.
  void add(Record spec, std::uint64_t index, ViewDelta& draft);
  /// What is said of a member changes; its standing does not.
  void update(const Member& member, Record spec, std::uint64_t index, ViewDelta& draft);
  /// Renames the lease, without a new view, if a join changes nothing else.
  void grant(const Member& member, std::uint64_t index);
  void remove(const Member& member, Cause cause, ViewDelta& draft);
  /// These three make no view.
  void replace_record(const Member& member, Record spec);
  void set_state(const Member& member, const MemberState& state);
  void set_successor(std::uint64_t standing) { successor_ = standing; }

  /// The member swaps places with the leader. It must be the draft's last change.
  void promote(const Member& member, ViewDelta& draft);
  /// Makes the draft the next view, and grants the shards that have no owner. Checked: the draft
  /// changes something, unless the group has shards.
  void commit(ViewDelta& draft, const Stamp& stamp);

  /// The present members, if there are any, by a view of this number.
  void renumber(std::uint64_t number, std::uint64_t term, std::uint64_t index);
  /// All members count as joined with the present view.
  void rejoin_all();

  /// For a snapshot: everything beside the members, which are put in one after the other.
  struct Heading {
    std::uint64_t next_standing = 1;
    Cause cause = Cause::joined;
    std::uint64_t term = 0;
    std::uint64_t index = 0;
  };
  [[nodiscard]] Heading heading() const { return {next_standing_, cause_, term_, index_}; }
  void restore(const Heading& heading);
  /// False: the standing or the id is taken, or the standing is none that was given.
  bool restore(Member member);
  void restore_reserved() { is_reserved_ = true; }
  void restore_takes_turns(bool takes_turns) { takes_turns_ = takes_turns; }
  /// After the members. The caller then fills shards().
  void restore(const Terms& terms);

 private:
  struct Sharing {
    Terms terms;
    std::uint64_t last_holder = 0;  // by standing
    std::unique_ptr<ShardTable> shards;
  };

  void append(Member member);
  void find_holders();
  void promote_successor(ViewDelta& draft);

  std::string name_;
  std::uint64_t number_;
  std::uint64_t next_standing_ = 1;
  std::uint64_t term_ = 0;
  std::uint64_t index_ = 0;
  std::uint64_t successor_ = 0;
  Cause cause_ = Cause::joined;
  bool is_reserved_ = false;
  bool takes_turns_ = false;
  std::uint32_t drained_count_ = 0;
  std::uint32_t agent_bits_ = 0;  // a Bloom filter, cleared when the group is empty
  std::map<std::uint64_t, Member> members_;
  std::unordered_map<std::string_view, const Member*> by_id_;  // has all members or none
  std::unique_ptr<Sharing> sharing_;                           // null for plain terms
};

}  // namespace rollcall::registry
