// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/coordinates/coordinate_updater.hpp"

#include <vector>

namespace rollcall::member {
namespace {

/// Some of the other live members whose distance is known, from that place in their list on.
std::vector<Sighting> sightings(const gossip::MemberTable& members, gossip::Slot self,
                                std::size_t first) {
  std::vector<Sighting> seen;
  const gossip::SlotList& live = members.live();
  for (std::size_t i = 0; i < live.size() && seen.size() < Surveyor::sightings_max; ++i) {
    const gossip::Slot slot = live[(first + i) % live.size()];
    const Duration rtt = members.at(slot).rtt;
    if (slot == self || rtt <= Duration::zero()) continue;
    seen.push_back(
        sighting_of(coordinates_of(members, slot), static_cast<float>(to_seconds(rtt) * 1000)));
  }
  return seen;
}

}  // namespace

void CoordinateUpdater::on_deadline() {
  if (context_.now < due_ || context_.node().phase() != Phase::joined) return;
  const gossip::MemberTable& members = context_.members();
  const auto self = members.find(context_.node().life().id);
  if (members.live_count() < 2 || !self) return;
  if (surveys_++ == 0) {
    const Duration rest = Surveyor::rest(members.live_count());
    // Members that joined together do not all publish at once.
    const double phase = Prng(context_.node().life().id.low).unit();
    due_ = context_.now + Surveyor::rest_min +
           std::chrono::duration_cast<Duration>((rest - Surveyor::rest_min) * phase);
    return;
  }
  due_ = context_.now + surveyor_.draw_rest(members.live_count());
  const auto moved =
      surveyor_.survey(sightings(members, *self, surveys_ * Surveyor::sightings_max));
  if (!moved) return;
  context_.set_facts(gossip::Topic::coordinates,
                     {{std::string(coordinates_key), encode_coordinates(*moved)}});
}

}  // namespace rollcall::member
