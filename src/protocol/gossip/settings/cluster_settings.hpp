// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "rollcall/settings.hpp"

namespace rollcall::gossip {

using namespace std::chrono_literals;

/// The cluster's settings are the same value inside and outside; here they have a version.
using rollcall::ClusterSettings;
using rollcall::HeartbeatCast;
using rollcall::SettingsChange;
using rollcall::SettingsScope;
/// Both kinds feed the same suspicions, and members of either answer the messages of the other.
using DetectorKind = rollcall::Detector;

/// Whose settings are newer: the higher number; at equal numbers, made at once by two members, the
/// higher origin. Number 0 is what each member was started with, which travels nowhere.
struct SettingsVersion {
  std::uint64_t number = 0;
  LifeId origin;
  auto operator<=>(const SettingsVersion&) const = default;
};

/// Settings with their version and whoever asked for them.
struct VersionedSettings {
  ClusterSettings settings;
  SettingsVersion version;
  /// The name of the member where they were changed; empty at number 0.
  std::string by;
  /// Changed for this member alone, since that version.
  bool is_local = false;
  /// Values that only a later version knows: kept and passed on as they are.
  std::vector<std::uint64_t> more = {};
};

}  // namespace rollcall::gossip
