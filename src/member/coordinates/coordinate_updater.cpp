// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "member/coordinates/coordinate_updater.hpp"

#include <vector>

namespace rollcall::member {
namespace {

/// Some of the other live members whose distance is known, from that place in their list on.
std::vector<Sighting> sightings(const core::MemberTable& members, core::Slot self,
                                std::size_t first) {
  std::vector<Sighting> seen;
  const core::SlotList& live = members.live();
  for (std::size_t i = 0; i < live.size() && seen.size() < Surveyor::sightings_max; ++i) {
    const core::Slot slot = live[(first + i) % live.size()];
    const Duration rtt = members.at(slot).rtt;
    if (slot == self || rtt <= Duration::zero()) continue;
    if (const auto there = coordinates_of(members, slot)) {
      seen.push_back({.there = *there, .rtt_ms = static_cast<float>(to_seconds(rtt) * 1000)});
    }
  }
  return seen;
}

}  // namespace

void CoordinateUpdater::on_deadline() {
  if (context_.now < due_ || context_.node().phase() != Phase::joined) return;
  const core::MemberTable& members = context_.members();
  const auto self = members.find(context_.node().life().id);
  if (members.live_count() < 2 || !self) return;
  // The first survey only publishes the place where all begin.
  due_ = context_.now + (surveys_ == 0 ? Surveyor::rest_min : Surveyor::rest(members.live_count()));
  const auto moved =
      surveyor_.survey(sightings(members, *self, surveys_++ * Surveyor::sightings_max));
  if (!moved) return;
  context_.set_facts(core::Topic::coordinates,
                     {{std::string(coordinates_key), encode_coordinates(*moved)}});
}

}  // namespace rollcall::member
