// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/settings.hpp"

#include "lab/sim/checkers/base.hpp"
#include "lab/sim/checkers/checkers.hpp"

namespace rollcall::sim {
namespace {

std::string version_text(const World& world, HostId host) {
  const gossip::SettingsVersion& version = world.node(host).settings().version;
  return world.name(host) + " has settings " + std::to_string(version.number) + " of " +
         world.names().text(version.origin);
}

}  // namespace

void SettingsChecker::on_event(const Observation& observation) {
  if (observation.event.kind != gossip::EventKind::protocol_changed) return;
  const gossip::SettingsVersion& version = observation.event.settings.front().to.version;
  if (version <= newest_) return;
  newest_ = version;
  wait_anew();
}

std::string SettingsChecker::gap(HostId one, HostId other) const {
  const gossip::VersionedSettings& mine = world_.node(one).settings();
  const gossip::VersionedSettings& theirs = world_.node(other).settings();
  const bool is_own = mine.version.number == 0 || mine.is_local || theirs.is_local;
  if (mine.version == theirs.version && (is_own || mine.settings == theirs.settings)) return {};
  return version_text(world_, one) + ", " + version_text(world_, other) +
         (mine.version == theirs.version ? ", with other values" : "");
}

void SettingsChecker::look() {
  judge_each([this](HostId one, HostId other) { return gap(one, other); });
}

}  // namespace rollcall::sim
