// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/position.hpp"

namespace rollcall::lease_server {

Position position_in(const registry::Registry& registry, const registry::MemberName& name) {
  const registry::Group* const group = registry.find(name.group);
  const registry::Member* const member = registry.find_member(name);
  if (group == nullptr || (member == nullptr && name.incarnation != 0)) return {};
  const registry::Member* const leader = group->leader();
  Position position{.view = group->number(),
                    .incarnation = member == nullptr ? 0 : member->since,
                    .leads = member != nullptr && group->is_holder(*member),
                    .leader = leader == nullptr ? "" : std::string(leader->spec.id()),
                    .is_renumbered = group->cause() == registry::Cause::renumbered};
  if (member == nullptr) return position;
  position.is_draining = member->state.is_drained;
  if (group->shards() == nullptr) return position;
  const registry::ShardTable::Worker& worker = group->shards()->workers().at(member->standing);
  position.is_draining = worker.state != registry::WorkerState::active;
  position.shards.reserve(worker.shards.size());
  for (const std::uint32_t number : worker.shards) {
    const registry::ShardTable::Shard& shard = group->shards()->shards()[number];
    position.shards.push_back({number, shard.token, shard.is_asked});
  }
  return position;
}

bool is_news(const Position& before, const Position& after) {
  return (before.view == 0) != (after.view == 0) || before.incarnation != after.incarnation ||
         before.leads != after.leads || before.is_draining != after.is_draining ||
         before.shards != after.shards;
}

/// Before version 7, a later join may have replaced the claim, and the switch empties it.
Creator creator_in(const registry::Registry& registry, const registry::MemberName& name,
                   std::string_view claim) {
  const registry::Member* const member = registry.find_member(name);
  if (member == nullptr || !registry.has_version_7()) return Creator::unknown;
  const std::string_view stored = member->spec.claim().value_or("");
  if (stored.empty() || claim.empty()) return Creator::unknown;
  return stored == claim ? Creator::self : Creator::other;
}

}  // namespace rollcall::lease_server
