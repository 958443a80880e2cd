// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/update_queue.hpp"

namespace rollcall::gossip {

/// The live members next to this node on the ring.
std::vector<Slot> ring_neighbours(const Context& context);

/// The targets of a push: both neighbours on the ring, then random members. At most push_fanout()
/// of those that pass the filter.
template <class Filter>
std::vector<Slot> push_targets(Context& context, Filter allowed) {
  std::vector<Slot> targets;
  const auto is_wanted = [&](Slot slot) {
    return allowed(slot) && std::ranges::find(targets, slot) == targets.end();
  };
  const std::size_t fanout = push_fanout(context);
  for (const Slot slot : ring_neighbours(context)) {
    if (is_wanted(slot) && targets.size() < fanout) targets.push_back(slot);
  }
  const auto random = context.pick_live(fanout - targets.size(), is_wanted);
  targets.insert(targets.end(), random.begin(), random.end());
  return targets;
}

}  // namespace rollcall::gossip
