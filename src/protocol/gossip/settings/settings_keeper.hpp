// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/gossip.hpp"
#include "protocol/gossip/settings/cluster_settings.hpp"

namespace rollcall::gossip {

/// Told when other settings come into force.
class SettingsListener {
 public:
  virtual ~SettingsListener() = default;
  /// The context's config has the new ones already.
  virtual void on_settings_changed(const ClusterSettings& before) = 0;
};

/// The current settings. They spread like facts (FactSpread). A member that has older settings
/// receives the newer ones, and anti-entropy compares them, because their version is part of every
/// digest.
///
/// Order:   versions by (number, origin): after two simultaneous changes, all members end up with
///          the same one.
/// Errors:  settings that cannot be used are counted as refused, reported once, and not kept.
/// Limits:  a number above number_max is refused, and by datagram one more than number_jump_max
///          above the known one. A refusal is reported once in report_spacing.
/// Source:  PROTOCOL.md, "Settings".
class SettingsKeeper {
 public:
  static constexpr std::uint64_t number_max = std::uint64_t{1} << 53U;
  static constexpr std::uint64_t number_jump_max = std::uint64_t{1} << 20U;
  static constexpr Duration report_spacing = std::chrono::minutes(1);
  /// The shortest time between two reminders to members that have older settings.
  static constexpr Duration reminder_spacing = std::chrono::milliseconds(20);

  SettingsKeeper(Context& context, Gossip& gossip, SettingsListener& listener);
  // Context::settings views its members.
  SettingsKeeper(const SettingsKeeper&) = delete;
  SettingsKeeper& operator=(const SettingsKeeper&) = delete;

  [[nodiscard]] const VersionedSettings& in_force() const { return in_force_; }
  /// Takes over settings kept from an earlier life, without telling anybody.
  void restore(const VersionedSettings& kept);
  /// What a user asks for.
  [[nodiscard]] CommandDone change(const ChangeSettingsCommand& command);
  /// Handles settings received by datagram. A sender that has older ones receives the newer ones.
  void on_told(const wire::Settings& told, const Address& from);
  /// What a comparison has shown.
  void on_compared(const std::optional<wire::Settings>& told);
  /// What the cluster that has just let this member in is tuned by. Everybody else knows.
  void on_welcomed(const std::optional<wire::Settings>& told);

 private:
  bool adopt(const wire::Settings& told, std::uint64_t jump_max);
  [[nodiscard]] bool is_newer(const wire::Settings& told) const;
  [[nodiscard]] std::optional<ClusterSettings> read(const wire::Settings& told,
                                                    std::uint64_t jump_max);
  void refuse(const wire::Settings& told, const std::string& why);
  void put_in_force(VersionedSettings settings);
  void publish(const VersionedSettings& before);
  void send_to(const Address& address);

  Context& context_;
  Gossip& gossip_;
  SettingsListener& listener_;
  /// Everybody's; in force here unless this member has its own.
  VersionedSettings cluster_;
  VersionedSettings in_force_;
  ByteVector values_;  // of cluster_, encoded
  Instant next_reminder_{};
  Instant next_report_{};
};

}  // namespace rollcall::gossip
