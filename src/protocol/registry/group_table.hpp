// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "protocol/registry/group.hpp"

namespace rollcall::registry {

/// All groups, with the indexes that spare a command from scanning them.
class GroupTable {
 public:
  using ByName = std::map<std::string, Group, std::less<>>;

  [[nodiscard]] const ByName& all() const { return groups_; }
  [[nodiscard]] std::size_t size() const { return groups_.size(); }
  [[nodiscard]] const Group* find(std::string_view name) const { return lookup(name); }
  [[nodiscard]] Group* find(std::string_view name) { return lookup(name); }

  /// The name must be new.
  Group& add(Group group);
  /// The group must be empty.
  void erase(const Group& group);
  /// Makes the draft the group's next view.
  void commit(Group& group, ViewDelta& draft, const Stamp& stamp);

  [[nodiscard]] std::size_t largest_size() const {
    return sizes_.empty() ? 0 : sizes_.rbegin()->first;
  }
  /// Counts only groups of clients.
  [[nodiscard]] std::size_t empty_count() const { return empty_.size(); }
  /// The group of clients that has been empty for longest; null if none is empty.
  [[nodiscard]] const Group* longest_empty() const;
  /// The groups whose terms have shards, also those without members.
  [[nodiscard]] const std::set<std::string_view>& sharded() const { return sharded_; }
  /// How many of them have members, and the shards of those.
  [[nodiscard]] std::size_t sharded_in_use() const { return sharded_in_use_; }
  [[nodiscard]] std::size_t shard_count() const { return shard_count_; }
  [[nodiscard]] std::size_t most_workers() const {
    return worker_counts_.empty() ? 0 : worker_counts_.rbegin()->first;
  }
  /// The name of the group in which `auto` puts this client.
  [[nodiscard]] std::string choose_for(std::string_view id);
  /// Call this before a group is reserved without a view.
  void forget_choices();

 private:
  [[nodiscard]] Group* lookup(std::string_view name) const;
  void count_size(std::size_t before, std::size_t after);
  void index_shards(const Group& group, std::size_t size_before);
  void offer_to_auto(const Group& group);
  void update_auto(const Group& group, const ViewDelta& delta, bool was_reserved);

  ByName groups_;
  std::map<std::size_t, std::size_t> sizes_;  // how many groups have each size above 0
  // The names in the indexes point into the groups.
  std::unordered_map<std::string_view, Group*> hashed_;         // never iterated
  std::set<std::pair<std::uint64_t, std::string_view>> empty_;  // by the index of the last view
  std::set<std::string_view> sharded_;
  std::size_t sharded_in_use_ = 0;
  std::size_t shard_count_ = 0;
  std::map<std::size_t, std::size_t> worker_counts_;  // like sizes_, for the groups with shards

  // The groups that `auto` may choose. Most clusters never use it, so its first use fills these.
  bool is_auto_used_ = false;
  std::set<std::pair<std::size_t, std::string_view>> by_size_;
  std::set<std::pair<std::string, std::string_view>> by_member_;
};

}  // namespace rollcall::registry
