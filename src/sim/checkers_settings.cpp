// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "sim/checkers_settings.hpp"

#include "sim/checkers.hpp"
#include "sim/checkers_base.hpp"

namespace rollcall::sim {
namespace {

std::string version_text(const World& world, HostId host) {
  const core::SettingsVersion& version = world.node(host).settings().version;
  return world.name(host) + " has settings " + std::to_string(version.number) + " of " +
         world.names().text(version.origin);
}

}  // namespace

std::vector<HostId> members_together(const World& world) {
  std::vector<HostId> result;
  for (const HostId host : world.hosts()) {
    if (!world.is_running(host) || has_gone_out(world.node(host))) continue;
    if (!world.sound_since(host)) return {};
    if (!result.empty()) {
      const core::Node& own = world.node(host);
      const core::Node& first = world.node(result.front());
      const bool are_together = world.share_group(host, result.front()) &&
                                !knows_end_of(own, first.life().id) &&
                                !knows_end_of(first, own.life().id);
      if (!are_together) return {};
    }
    result.push_back(host);
  }
  return result;
}

void SettingsChecker::on_event(const Observation& observation) {
  if (observation.event.kind != core::EventKind::protocol_changed) return;
  const core::SettingsVersion& version = observation.event.settings.front().to.version;
  if (version <= newest_) return;
  newest_ = version;
  wait_anew();
}

std::string SettingsChecker::gap(HostId one, HostId other) const {
  const core::VersionedSettings& mine = world_.node(one).settings();
  const core::VersionedSettings& theirs = world_.node(other).settings();
  const bool is_own = mine.version.number == 0 || mine.is_local || theirs.is_local;
  if (mine.version == theirs.version && (is_own || mine.settings == theirs.settings)) return {};
  return version_text(world_, one) + ", " + version_text(world_, other) +
         (mine.version == theirs.version ? ", with other values" : "");
}

std::string SettingsChecker::first_gap() const {
  const std::vector<HostId> all = members_together(world_);
  for (const HostId host : all) {
    std::string found = gap(all.front(), host);
    if (!found.empty()) return found;
  }
  return {};
}

void SettingsChecker::look() {
  judge(first_gap());
}

}  // namespace rollcall::sim
