// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "protocol/consensus/log.hpp"
#include "protocol/consensus/mutants.hpp"
#include "protocol/registry/commands.hpp"

namespace rollcall::consensus {

bool Peer::can_apply(std::uint8_t version) const {
  static_assert(registry::command_version == 7, "a new version needs a letter, and a case here");
  if (cannot_apply) return false;
  if (version >= 7) return applies_version_7;
  if (version == 6) return applies_version_6;
  if (version == 5) return applies_version_5;
  if (version == 4) return applies_version_4;
  return version < 3 || applies_version_3;
}

Peers::Peers(const std::vector<Peer>& peers) {
  Shared list;
  list.reserve(peers.size());
  for (const Peer& peer : peers) list.push_back(std::make_shared<const Peer>(peer));
  std::ranges::sort(list, {}, &Peer::name);
  peers_ = std::make_shared<const Shared>(std::move(list));
}

Peers Peers::from_sorted(Shared peers) {
  Peers list;
  list.peers_ = std::make_shared<const Shared>(std::move(peers));
  return list;
}

const Peers::Shared& Peers::shared() const {
  static const Shared none;
  return peers_ ? *peers_ : none;
}

const Peer* Peers::find(std::string_view name) const {
  const auto found = std::ranges::lower_bound(shared(), name, {}, &Peer::name);
  return found != shared().end() && (*found)->name == name ? found->get() : nullptr;
}

Peers Peers::judged_by(std::uint8_t version) const {
  const auto is_misjudged = [version](const Peer& peer) {
    if (is_mutant(LivenessMutant::unfit_member_leads)) return peer.cannot_apply;
    return peer.takes_part && !peer.cannot_apply && !peer.can_apply(version);
  };
  if (std::ranges::none_of(*this, is_misjudged)) return *this;
  Shared list = shared();
  for (auto& peer : list) {
    if (!is_misjudged(*peer)) continue;
    auto judged = std::make_shared<Peer>(*peer);
    judged->cannot_apply = !peer->cannot_apply;
    peer = std::move(judged);
  }
  return from_sorted(std::move(list));
}

Peers Peers::with(const Peer& peer) const {
  const Peer* const before = find(peer.name);
  if (before == nullptr || *before == peer) return *this;
  Shared list = shared();
  *std::ranges::lower_bound(list, peer.name, {}, &Peer::name) = std::make_shared<const Peer>(peer);
  return from_sorted(std::move(list));
}

}  // namespace rollcall::consensus
