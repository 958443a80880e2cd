// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "member/log/agent_peers.hpp"

#include <utility>

#include "core/facts/tags.hpp"
#include "member/log/system_tags.hpp"
#include "wire/tags.hpp"

namespace rollcall::member {
namespace {

/// The tag that tells who stands and falls together.
constexpr std::string_view zone_tag = "zone";

void read_advertisement(const core::Record& record, consensus::Peer& peer) {
  const auto text = wire::find_tag(record.tags, advertisement_tag);
  const auto vote = text ? parse_advertisement(*text) : std::nullopt;
  if (!vote) return;
  peer.takes_part = true;
  peer.voter = vote->voter;
  peer.log = vote->log;
  peer.expects = vote->expects;
  peer.votes_from_memory = vote->votes_from_memory;
  peer.gives_up_vote = vote->gives_up_vote;
  peer.finds_voters_whole = vote->finds_voters_whole;
  peer.knows_a_log = vote->knows_a_log;
  peer.is_stopping = vote->is_stopping;
  peer.is_preferred = vote->is_preferred;
  peer.cannot_store = vote->cannot_store;
  peer.has_seen_fork = vote->has_seen_fork;
  peer.relays = vote->relays;
  peer.applies_version_3 = vote->applies_version_3;
  peer.applies_version_4 = vote->applies_version_4;
  peer.avoids_leading = vote->avoids_leading;
}

consensus::Peer to_peer(const core::MemberTable& table, core::Slot slot) {
  const core::Record& record = table.at(slot);
  consensus::Peer peer;
  peer.name = record.name;
  peer.life = record.life;
  peer.state = record.state;
  peer.address = to_text(record.address);
  peer.takes_part = false;
  if (const auto zone = core::tag_of(table, slot, zone_tag)) peer.zone = *zone;
  read_advertisement(record, peer);
  return peer;
}

}  // namespace

bool AgentPeers::update(const core::MemberTable& table, std::span<const core::Slot> changed,
                        bool knows_log) {
  bool is_news = forget_gone(table, changed);
  for (const core::Slot slot : changed) {
    if (!table.is_used(slot)) continue;
    consensus::Peer peer = to_peer(table, slot);
    names_[core::index_of(slot)] = peer.name;
    const auto [at, is_new] = peers_.try_emplace(peer.name, peer);
    if (knows_log) at->second.knows_a_log = peer.knows_a_log;
    is_news = is_news || is_new || at->second != peer;
    at->second = std::move(peer);
  }
  return is_news;
}

/// Those whose slot is empty or has a tenant of another name.
bool AgentPeers::forget_gone(const core::MemberTable& table, std::span<const core::Slot> changed) {
  bool is_any_gone = false;
  for (const core::Slot slot : changed) {
    const std::size_t index = core::index_of(slot);
    if (index >= names_.size()) names_.resize(index + 1);
    std::string& name = names_[index];
    if (name.empty() || (table.is_used(slot) && table.at(slot).name == name)) continue;
    peers_.erase(name);
    name.clear();
    is_any_gone = true;
  }
  return is_any_gone;
}

bool AgentPeers::has_live_log() const {
  return std::ranges::any_of(
      peers_, [](const auto& one) { return one.second.is_live() && !one.second.log.is_nobody(); });
}

consensus::Peers AgentPeers::list() const {
  consensus::Peers list;
  list.reserve(peers_.size());
  for (const auto& [name, peer] : peers_) list.push_back(peer);
  return list;
}

}  // namespace rollcall::member
