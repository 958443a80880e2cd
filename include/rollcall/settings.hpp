// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rollcall {

/// How silent members are detected: by probing them (pingack), or by missing heartbeats (gossip).
enum class Detector : std::uint8_t { pingack, gossip };
/// "pingack", "gossip".
std::string_view to_text(Detector detector);

/// How heartbeats travel: to random members, or to the whole LAN at once.
enum class HeartbeatCast : std::uint8_t { unicast, broadcast };
/// "unicast", "broadcast".
std::string_view to_text(HeartbeatCast cast);

/// The settings of a cluster. Each member starts with its own (Options); a change that is made at
/// one member of the running cluster reaches all others.
struct ClusterSettings {
  Detector detector = Detector::pingack;
  bool suspicion = true;
  /// How long a member may pause without being declared failed; 0 means auto.
  std::chrono::nanoseconds suspicion_time{0};
  /// 0 means auto: 500 ms after loss or changes, and up to 2.5 s in a calm cluster.
  std::chrono::nanoseconds probe_interval = std::chrono::seconds(1);
  std::chrono::nanoseconds probe_timeout = std::chrono::milliseconds(500);
  std::size_t indirect_probes = 3;
  std::chrono::nanoseconds gossip_interval = std::chrono::milliseconds(200);
  /// 0 means auto.
  std::size_t gossip_fanout = 0;
  /// How long a heartbeat may stand still before its member counts as silent (detector gossip); 0
  /// means auto: derived from the size of the cluster.
  std::chrono::nanoseconds fail_time{0};
  /// Phi value at which a member counts as silent, instead of fail_time (detector gossip); 0
  /// disables this.
  double accrual_threshold = 0;
  HeartbeatCast heartbeat_cast = HeartbeatCast::unicast;
  /// How long failed and left members stay in the member list.
  std::chrono::nanoseconds cleanup_time = std::chrono::hours(24);
  /// Drops this share of incoming datagrams, for tests. 0 to 1.
  double drop_rate = 0;
  /// How many members must report a suspect for it to fail after suspicion_time; with fewer, it
  /// gets up to three times as long. 0 means auto.
  std::size_t suspicion_reports = 0;

  bool operator==(const ClusterSettings&) const = default;
};

/// The version of the settings. The higher number is newer; if two members make a change at the
/// same time, the numbers are equal and the higher origin wins. Number 0 stands for the settings
/// that each member was started with.
struct SettingsVersion {
  std::uint64_t number = 0;
  /// The Member::id of the member at which they were changed; empty for number 0.
  std::string origin = {};

  bool operator==(const SettingsVersion&) const = default;
};

/// The settings that a member currently uses.
struct SettingsInForce {
  ClusterSettings settings = {};
  SettingsVersion version = {};
  /// The name of the member at which they were changed; empty for number 0.
  std::string by = {};
  /// True if they were also changed for this member only, after that version.
  bool is_local = false;
};

/// The settings to change; empty fields stay as they are.
struct SettingsChange {
  std::optional<Detector> detector = {};
  std::optional<bool> suspicion = {};
  std::optional<std::chrono::nanoseconds> suspicion_time = {};
  std::optional<std::chrono::nanoseconds> probe_interval = {};
  std::optional<std::chrono::nanoseconds> probe_timeout = {};
  std::optional<std::size_t> indirect_probes = {};
  std::optional<std::chrono::nanoseconds> gossip_interval = {};
  std::optional<std::size_t> gossip_fanout = {};
  std::optional<std::chrono::nanoseconds> fail_time = {};
  std::optional<double> accrual_threshold = {};
  std::optional<HeartbeatCast> heartbeat_cast = {};
  std::optional<std::chrono::nanoseconds> cleanup_time = {};
  std::optional<double> drop_rate = {};
  std::optional<std::size_t> suspicion_reports = {};

  bool operator==(const SettingsChange&) const = default;
};

enum class SettingsScope : std::uint8_t {
  cluster,  // for all members: a new version, which spreads
  local     // for this member only, until the next version for all members
};

/// One changed setting, written as in a configuration file: "detector", "pingack", "gossip".
struct SettingDifference {
  std::string name = {};
  std::string from = {};
  std::string to = {};

  bool operator==(const SettingDifference&) const = default;
};

/// The details of a protocol_changed event.
struct SettingsNews {
  SettingsVersion from = {};
  SettingsVersion to = {};
  /// True if the change is for this member only.
  bool is_local = false;
  std::vector<SettingDifference> differences = {};
};

}  // namespace rollcall
