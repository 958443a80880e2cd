// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "rollcall/service.hpp"

namespace rollcall::member {

/// A check with what its member knows of it.
struct OwnCheck : NamedCheck {
  /// When its TTL runs out, and what the disk is told of that, which is never later.
  Instant due = never;
  Instant stored_due = never;
  /// Before this, a new note alone is not published.
  Instant quiet_until = {};
  /// Whether its health comes from a report, or from the disk, and not from a definition.
  bool is_reported = false;

  /// Whether the member runs it; otherwise the service reports.
  [[nodiscard]] bool is_active() const { return check.type != CheckType::none; }
  [[nodiscard]] bool has_ttl() const { return ttl > Duration::zero(); }
  /// Whether both send the same and expect the same, whatever their timing.
  [[nodiscard]] bool has_request_of(const OwnCheck& other) const;
};

/// What keeps a service registered.
enum class Tenure : std::uint8_t {
  registered,      // it stays until it is removed
  held,            // holds of other processes, which may outlive this one
  held_in_process  // holds that end with this process, so it is not stored
};

/// A service as its own member keeps it, with the health of each check apart.
struct OwnService {
  static constexpr std::string_view unchecked_note = "not checked yet";

  OwnService(Service given, bool from_configuration);

  /// Null if there is none.
  [[nodiscard]] OwnCheck* find(std::string_view check_id);
  /// The check of `before` whose findings also count for this one; null if there is none.
  [[nodiscard]] const OwnCheck* predecessor(const OwnCheck& one, const OwnService& before) const;
  /// Adds the checks of `before` that this does not replace.
  void keep_checks(const OwnService& before);
  /// The check that decides its health.
  [[nodiscard]] const OwnCheck& worst() const;

  /// What it can be constructed from again.
  [[nodiscard]] Service definition() const;
  /// What readers see, given the checks and the drain of the whole member.
  [[nodiscard]] Service shown(const OwnService& member) const;

  /// Its checks, health and note are in `checks`.
  Service service;
  /// The first has no id. It is Service::check or Service::ttl, or what a service without both has
  /// reported.
  std::vector<OwnCheck> checks;
  bool is_configured = false;
  Tenure tenure = Tenure::registered;
};

}  // namespace rollcall::member
