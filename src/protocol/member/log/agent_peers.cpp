// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/agent_peers.hpp"

#include <utility>

#include "protocol/gossip/facts/tags.hpp"
#include "protocol/member/coordinates/surveyor.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::member {
namespace {

/// The tag that tells who stands and falls together.
constexpr std::string_view zone_tag = "zone";

void read_advertisement(const gossip::Record& record, consensus::Peer& peer) {
  const auto text = wire::find_tag(record.tags, advertisement_tag);
  const auto vote = text ? parse_advertisement(*text) : std::nullopt;
  if (!vote) return;
  peer.takes_part = true;
  peer.voter = vote->voter;
  peer.log = vote->log;
  peer.expects = vote->expects;
  peer.votes_from_memory = vote->votes_from_memory;
  peer.gives_up_vote = vote->gives_up_vote;
  peer.knows_a_log = vote->knows_a_log;
  peer.is_stopping = vote->is_stopping;
  peer.is_preferred = vote->is_preferred;
  peer.cannot_store = vote->cannot_store;
  peer.has_seen_fork = vote->has_seen_fork;
  peer.cannot_apply = vote->cannot_apply;
  peer.knows_version_7 = vote->knows_version_7;
  peer.avoids_leading = vote->avoids_leading;
}

consensus::Peer to_peer(const gossip::MemberTable& table, gossip::Slot slot) {
  const gossip::Record& record = table.at(slot);
  consensus::Peer peer;
  peer.name = record.name;
  peer.life = record.life;
  peer.state = record.state;
  peer.address = to_text(record.address);
  peer.takes_part = peer.knows_version_7 = false;
  peer.was_forced_out = record.state == consensus::Peer::State::left &&
                        !record.witness.is_nobody() && record.witness != record.life.id;
  if (const auto zone = gossip::tag_of(table, slot, zone_tag)) peer.zone = *zone;
  read_advertisement(record, peer);
  return peer;
}

bool differs_beyond_knowing_a_log(consensus::Peer before, const consensus::Peer& after) {
  before.knows_a_log = after.knows_a_log;
  return before != after;
}

/// In a large cluster, most members have never probed each other. Zero if nothing is known.
Duration round_trip_to(const gossip::MemberTable& table, gossip::Slot self, gossip::Slot other) {
  if (table.at(other).rtt > Duration::zero()) return table.at(other).rtt;
  const auto here = coordinates_of(table, self);
  const auto there = coordinates_of(table, other);
  return here && there ? estimated_rtt(*here, *there) : Duration::zero();
}

}  // namespace

bool AgentPeers::update(const gossip::MemberTable& table, std::span<const gossip::Slot> changed,
                        bool knows_log) {
  bool is_news = forget_gone(table, changed);
  for (const gossip::Slot slot : changed) {
    if (!table.is_used(slot)) continue;
    consensus::Peer peer = to_peer(table, slot);
    std::shared_ptr<const consensus::Peer>& known = by_slot_[gossip::index_of(slot)];
    if (known) peer.round_trip = known->round_trip;
    if (!known) {
      const auto name = [this](gossip::Slot one) -> const std::string& {
        return by_slot_[gossip::index_of(one)]->name;
      };
      order_.insert(std::ranges::lower_bound(order_, peer.name, {}, name), slot);
    } else if (*known == peer) {
      continue;
    }
    is_news = is_news || !known || !knows_log || differs_beyond_knowing_a_log(*known, peer);
    known = std::make_shared<const consensus::Peer>(std::move(peer));
  }
  return is_news;
}

/// Those whose slot is empty or has a tenant of another name.
bool AgentPeers::forget_gone(const gossip::MemberTable& table,
                             std::span<const gossip::Slot> changed) {
  bool is_any_gone = false;
  for (const gossip::Slot slot : changed) {
    const std::size_t index = gossip::index_of(slot);
    if (index >= by_slot_.size()) by_slot_.resize(index + 1);
    std::shared_ptr<const consensus::Peer>& known = by_slot_[index];
    if (!known || (table.is_used(slot) && table.at(slot).name == known->name)) continue;
    known.reset();
    is_any_gone = true;
  }
  if (is_any_gone) {
    std::erase_if(order_, [this](gossip::Slot slot) { return !by_slot_[gossip::index_of(slot)]; });
  }
  return is_any_gone;
}

bool AgentPeers::measure(const gossip::MemberTable& table, gossip::Slot self) {
  bool is_news = false;
  for (const gossip::Slot slot : order_) {
    std::shared_ptr<const consensus::Peer>& known = by_slot_[gossip::index_of(slot)];
    if (known->log.is_nobody() || !known->is_live()) continue;
    const Duration measured = round_trip_to(table, self, slot);
    const Duration tolerance =
        consensus::Timing::near_margin + (std::min(measured, known->round_trip) / 2);
    if (std::chrono::abs(measured - known->round_trip) <= tolerance) continue;
    auto updated = std::make_shared<consensus::Peer>(*known);
    updated->round_trip = measured;
    known = std::move(updated);
    is_news = true;
  }
  return is_news;
}

bool AgentPeers::has_live_log() const {
  return std::ranges::any_of(
      by_slot_, [](const auto& one) { return one && one->is_live() && !one->log.is_nobody(); });
}

consensus::Peers AgentPeers::list() const {
  consensus::Peers::Shared list;
  list.reserve(order_.size());
  for (const gossip::Slot slot : order_) list.push_back(by_slot_[gossip::index_of(slot)]);
  return consensus::Peers::from_sorted(std::move(list));
}

}  // namespace rollcall::member
