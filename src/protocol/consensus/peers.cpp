// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "protocol/consensus/log.hpp"

namespace rollcall::consensus {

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

Peers Peers::with(const Peer& peer) const {
  const Peer* const before = find(peer.name);
  if (before == nullptr || *before == peer) return *this;
  Shared list = shared();
  *std::ranges::lower_bound(list, peer.name, {}, &Peer::name) = std::make_shared<const Peer>(peer);
  return from_sorted(std::move(list));
}

}  // namespace rollcall::consensus
