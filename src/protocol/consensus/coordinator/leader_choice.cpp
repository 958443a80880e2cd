// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/leader_choice.hpp"

#include <set>
#include <vector>

namespace rollcall::consensus {
namespace {

std::vector<std::pair<std::string_view, Life>> order_after(const registry::ChangeCluster& change,
                                                           const registry::Group& cluster) {
  std::set<std::string_view> gone;
  for (const registry::ClusterRemoval& removal : change.removed) gone.insert(removal.id);
  for (const registry::MemberSpec& spec : change.joined) {
    const registry::Member* const before = cluster.find(spec.id);
    if (before != nullptr && before->spec.life() != spec.life) gone.insert(spec.id);
  }
  std::vector<std::pair<std::string_view, Life>> order;
  for (const auto& [standing, member] : cluster.members()) {
    if (!gone.contains(member.spec.id())) order.emplace_back(member.spec.id(), member.spec.life());
  }
  for (const registry::MemberSpec& spec : change.joined) order.emplace_back(spec.id, spec.life);
  return order;
}

}  // namespace

std::string leader_after(const registry::ChangeCluster& change, const registry::Group& cluster,
                         const ClusterPicture& picture) {
  const auto order = order_after(change, cluster);
  const Peer* const first = order.empty() ? nullptr : picture.peer(order.front().first);
  if (first == nullptr || !first->avoids_leading) return {};
  for (const auto& [name, life] : order) {
    const Peer* const peer = picture.peer(name);
    if (peer != nullptr && peer->is_live() && peer->life == life && !peer->avoids_leading) {
      return peer->name;
    }
  }
  return {};
}

std::string why_not_leader(const std::string& name, const ClusterPicture& picture) {
  const Peer* const peer = picture.peer(name);
  if (peer == nullptr || peer->state != Peer::State::alive) return name + " is not alive";
  if (peer->avoids_leading) return name + " has 'vote: never', so it does not lead";
  return {};
}

}  // namespace rollcall::consensus
