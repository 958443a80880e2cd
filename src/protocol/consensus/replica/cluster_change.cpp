// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/cluster_change.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "base/cluster_id.hpp"
#include "protocol/registry/commands.hpp"

namespace rollcall::consensus {

void ClusterChange::on_proposal(Bytes command) {
  if (context_.tentative != Tentative::founded) return;
  const auto request = registry::peek_request(command);
  if (request && !request->client.is_nobody()) context_.tentative = Tentative::no;
}

void ClusterChange::tick() {
  const Peer* const own = context_.peer(context_.config.self);
  if (own != nullptr && was_found_while_founding(*own)) return leave(log_.id(), own->cluster);

  const bool has_company = context_.tentative == Tentative::founded && context_.peers.size() > 1;
  const bool has_entries = context_.tentative == Tentative::adopted &&
                           (log_.delivered() > raft::Index::none || log_.is_member());
  if (has_company || has_entries) context_.tentative = Tentative::no;

  successor_due_ = own != nullptr && may_follow_successor(*own)
                       ? std::min(successor_due_, context_.now + Timing::successor_delay)
                       : never;
  if (own == nullptr || own->other_cluster.is_nobody()) return;
  const LogId& left = log_.id().is_nobody() ? own->cluster : log_.id();
  // The member list may still describe the cluster that this member has just left.
  if (own->cluster != left || own->other_cluster == left) return;
  if (context_.tentative == Tentative::no && context_.now < successor_due_) return;
  leave(left, own->other_cluster);
}

void ClusterChange::leave(const LogId& log, const LogId& successor) {
  if (log_.is_ending()) return;
  log_.end();
  context_.emit(Ended{{.log = log, .successor = successor}});
}

/// A founder advertises its log only once the first entry is stored. Until then it counts as a new
/// member, and takes the id of a cluster that finds it.
bool ClusterChange::was_found_while_founding(const Peer& own) const {
  return context_.tentative == Tentative::founded && !own.cluster.is_nobody() &&
         !are_related(own.cluster, log_.id());
}

Instant ClusterChange::next_deadline() const {
  return successor_due_ > context_.now ? successor_due_ : never;
}

bool ClusterChange::may_follow_successor(const Peer& own) const {
  if (!succeeds(own.other_cluster, own.cluster) || !leader_.name().empty()) return false;
  std::vector<std::string> voters = leader_.hint().voters;
  if (const raft::Raft* const raft = log_.raft()) {
    if (log_.is_member() && raft->membership().is_voter(raft->config().self)) return false;
    for (const raft::VoterId id : raft->membership().voters) voters.emplace_back(log_.name_of(id));
  }
  return std::ranges::none_of(context_.peers, [&](const Peer& peer) {
    return peer.is_live() && peer.name != own.name && !peer.log.is_nobody() &&
           (voters.empty() || std::ranges::contains(voters, peer.name));
  });
}

}  // namespace rollcall::consensus
