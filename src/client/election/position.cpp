// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/position.hpp"

#include <algorithm>

#include "base/leading.hpp"
#include "protocol/registry/marks.hpp"

namespace rollcall::election {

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
  position.is_draining = registry::is_drained(registry, name.group, *member);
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

Creator creator_in(const registry::Registry& registry, const registry::MemberName& name,
                   std::string_view claim, std::span<const registry::History> older) {
  const registry::Member* const member = registry.find_member(name);
  if (member == nullptr) return Creator::unknown;
  const auto deltas = registry.deltas_since(name.group, member->since - 1, 1, older);
  if (!deltas || deltas->empty()) return Creator::unknown;
  for (const registry::Member& joined : deltas->front().joined) {
    const auto claimed = joined.spec.meta(claim_meta_key);
    if (joined.spec.id() != name.id || !claimed) continue;
    return *claimed == claim ? Creator::self : Creator::other;
  }
  return Creator::unknown;
}

}  // namespace rollcall::election
