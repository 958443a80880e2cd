// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "base/check.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::registry {
namespace {

/// Who was in a view, by standing.
using Ids = std::map<std::uint64_t, std::string>;

void undo(const ViewDelta& delta, Ids& ids) {
  if (const auto at = ids.find(delta.promoted); at != ids.end()) {
    std::swap(at->second, ids.begin()->second);
  }
  for (const Member& one : delta.joined) ids.erase(one.standing);
  for (const Departure& one : delta.left) ids.emplace(one.standing, one.id);
}

View view_of(const ViewDelta& delta, const Ids& ids) {
  View view;
  view.group = delta.group;
  view.number = delta.number;
  view.leader = delta.leader;
  view.cause = delta.cause;
  view.term = delta.term;
  view.index = delta.index;
  view.members.reserve(ids.size());
  for (const auto& [standing, id] : ids) view.members.emplace_back(id);
  return view;
}

/// Returns their number.
std::size_t check_shards(const Group& group, const Registry& registry) {
  const ShardTable& table = *group.shards();
  ROLLCALL_CHECK(table.workers().size() == group.size());
  ROLLCALL_CHECK(table.shards().size() == group.terms().shards);
  ROLLCALL_CHECK(table.has_version_6() == registry.has_version_6());
  for (const auto& [standing, worker] : table.workers()) {
    ROLLCALL_CHECK(group.members().contains(standing));
  }
  table.check_invariants(group.number());
  return table.shards().size();
}

}  // namespace

std::vector<Bytes> Registry::encoded_since(const Group& group, std::uint64_t after,
                                           std::span<const History> older) const {
  HistorySearch search{.group = group.name(), .after = after, .wanted = group.number()};
  std::vector<Bytes> found;
  history_of(group.name()).search(search, found);
  for (const History& page : older) page.search(search, found);
  return found;
}

std::expected<std::vector<ViewDelta>, WatchError> Registry::deltas_since(
    std::string_view group, std::uint64_t after, std::size_t count_max,
    std::span<const History> older) const {
  const Group* const found = find(group);
  if (found == nullptr) return std::unexpected(WatchError::no_such_group);
  if (after > found->number()) return std::unexpected(WatchError::in_future);
  const std::vector<Bytes> encoded = encoded_since(*found, after, older);
  if (encoded.size() < found->number() - after) return std::unexpected(WatchError::too_old);
  std::vector<ViewDelta> deltas;
  for (auto at = encoded.rbegin(); at != encoded.rend() && deltas.size() < count_max; ++at) {
    deltas.push_back(decode_delta(*at));
  }
  return deltas;
}

std::vector<View> Registry::views_since(std::string_view group, std::uint64_t after,
                                        std::size_t count_max,
                                        std::span<const History> older) const {
  const Group* const found = find(group);
  if (found == nullptr || after >= found->number()) return {};
  const std::uint64_t wanted = std::min<std::uint64_t>(count_max, found->number() - after);
  Ids ids;
  for (const auto& [standing, member] : found->members()) ids.emplace(standing, member.spec.id());
  std::vector<View> views;
  for (const Bytes encoded : encoded_since(*found, found->number() - wanted, older)) {
    const ViewDelta delta = decode_delta(encoded);
    views.push_back(view_of(delta, ids));
    undo(delta, ids);
  }
  std::ranges::reverse(views);
  return views;
}

Usage Registry::usage() const {
  return {.groups = groups_.size(),
          .empty_groups = groups_.empty_count(),
          .members = member_count_,
          .cluster_members = cluster().size(),
          .largest_group = groups_.largest_size(),
          .content_bytes = content_bytes_,
          .shards = groups_.shard_count(),
          .sharded_groups = groups_.sharded_in_use(),
          .most_workers = groups_.most_workers()};
}

void Registry::check_invariants() const {
  std::size_t members = 0;
  std::size_t bytes = 0;
  std::size_t largest = 0;
  std::size_t shards = 0;
  std::size_t most_workers = 0;
  for (const auto& [name, group] : groups()) {
    ROLLCALL_CHECK(name == group.name());
    ROLLCALL_CHECK(group.index() <= index_ && group.term() <= term_);
    ROLLCALL_CHECK(name == cluster_group || group.number() > 0);
    members += group.size();
    largest = std::max(largest, group.size());
    ROLLCALL_CHECK((group.shards() != nullptr) == (group.terms().shards > 0 && !group.is_empty()));
    ROLLCALL_CHECK(groups_.sharded().contains(name) == (group.terms().shards > 0));
    if (group.shards() != nullptr) shards += check_shards(group, *this);
    if (group.shards() != nullptr) most_workers = std::max(most_workers, group.size());
    std::size_t drained = 0;
    for (const auto& [standing, member] : group.members()) {
      drained += member.state.is_drained ? 1 : 0;
      bytes += member.spec.content_bytes();
      ROLLCALL_CHECK(member.standing == standing && group.find(member.spec.id()) == &member);
      ROLLCALL_CHECK(member.since <= group.number() && member.granted <= index_);
    }
    ROLLCALL_CHECK(drained == group.drained_count());
  }
  ROLLCALL_CHECK(members == member_count_ && members <= members_max + cluster_reserve_members);
  ROLLCALL_CHECK(bytes == content_bytes_ && bytes <= content_bytes_max + cluster_reserve_bytes);
  ROLLCALL_CHECK(groups_.size() <= groups_max && groups().contains(cluster_group));
  ROLLCALL_CHECK(largest == groups_.largest_size());
  ROLLCALL_CHECK(shards == groups_.shard_count() && shards <= shards_max);
  ROLLCALL_CHECK(most_workers == groups_.most_workers());
  std::size_t results = 0;
  for (const auto& [client, session] : sessions_.all()) results += session.results.size();
  ROLLCALL_CHECK(results == sessions_.results() && results <= results_max);
}

}  // namespace rollcall::registry
