// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/group_table.hpp"

#include "base/check.hpp"

namespace rollcall::registry {

namespace {

std::size_t size_before(const Group& group, const ViewDelta& delta) {
  return group.size() + delta.left.size() - delta.joined.size();
}

}  // namespace

Group* GroupTable::lookup(std::string_view name) const {
  const auto at = hashed_.find(name);
  return at == hashed_.end() ? nullptr : at->second;
}

Group& GroupTable::add(Group group) {
  std::string name = group.name();
  Group& added = groups_.emplace_hint(groups_.end(), std::move(name), std::move(group))->second;
  ROLLCALL_CHECK(hashed_.emplace(added.name(), &added).second);
  if (added.is_empty() && added.index() > 0 && added.name() != cluster_group) {
    empty_.emplace(added.index(), added.name());
  }
  count_size(0, added.size());
  index_shards(added, 0);
  return added;
}

void GroupTable::erase(const Group& group) {
  ROLLCALL_CHECK(group.is_empty());
  empty_.erase({group.index(), group.name()});
  by_size_.erase({0, group.name()});
  hashed_.erase(group.name());
  sharded_.erase(group.name());
  groups_.erase(groups_.find(group.name()));
}

void GroupTable::commit(Group& group, ViewDelta& draft, const Stamp& stamp) {
  const bool was_reserved = group.is_reserved();
  empty_.erase({group.index(), group.name()});
  group.commit(draft, stamp);
  count_size(size_before(group, draft), group.size());
  index_shards(group, size_before(group, draft));
  if (group.name() == cluster_group) return;
  if (group.is_empty()) empty_.emplace_hint(empty_.end(), stamp.index, group.name());
  if (is_auto_used_) update_auto(group, draft, was_reserved);
}

void GroupTable::count_size(std::size_t before, std::size_t after) {
  if (after > 0) ++sizes_[after];
  if (before > 0 && --sizes_[before] == 0) sizes_.erase(before);
}

/// The number of shards changes only while a group is empty.
void GroupTable::index_shards(const Group& group, std::size_t size_before) {
  const std::size_t count = group.terms().shards;
  if (count > 0 && size_before > 0) {
    shard_count_ -= count;
    --sharded_in_use_;
    if (--worker_counts_[size_before] == 0) worker_counts_.erase(size_before);
  }
  if (count > 0 && !group.is_empty()) {
    shard_count_ += count;
    ++sharded_in_use_;
    ++worker_counts_[group.size()];
  }
  if (size_before > 0) return;
  if (count > 0) {
    sharded_.insert(group.name());
  } else {
    sharded_.erase(group.name());
  }
}

const Group* GroupTable::longest_empty() const {
  return empty_.empty() ? nullptr : find(empty_.begin()->second);
}

void GroupTable::offer_to_auto(const Group& group) {
  if (group.is_reserved() || group.name() == cluster_group) return;
  by_size_.emplace(group.size(), group.name());
  for (const auto& [standing, member] : group.members()) {
    by_member_.emplace(member.spec.id(), group.name());
  }
}

void GroupTable::update_auto(const Group& group, const ViewDelta& delta, bool was_reserved) {
  if (was_reserved) return offer_to_auto(group);
  const std::string_view name = group.name();
  by_size_.erase({size_before(group, delta), name});
  for (const Departure& one : delta.left) by_member_.erase({one.id, name});
  if (group.is_reserved()) {
    for (const auto& [standing, member] : group.members()) {
      by_member_.erase({std::string(member.spec.id()), name});
    }
    return;
  }
  by_size_.emplace(group.size(), name);
  for (const Member& one : delta.joined) by_member_.emplace(one.spec.id(), name);
}

void GroupTable::forget_choices() {
  is_auto_used_ = false;
  by_size_.clear();
  by_member_.clear();
}

std::string GroupTable::choose_for(std::string_view id) {
  if (!std::exchange(is_auto_used_, true)) {
    for (const auto& [name, group] : groups_) offer_to_auto(group);
  }
  const auto known = by_member_.lower_bound({std::string(id), {}});
  if (known != by_member_.end() && known->first == id) return std::string(known->second);
  if (!by_size_.empty()) return std::string(by_size_.begin()->second);
  // All groups are reserved, and one of them may have the default name.
  std::string name(default_group);
  for (std::size_t i = 2; find(name) != nullptr; ++i) {
    name = std::string(default_group) + "-" + std::to_string(i);
  }
  return name;
}

}  // namespace rollcall::registry
