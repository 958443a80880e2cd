// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/health_check.hpp"

namespace rollcall {

using Tags = std::map<std::string, std::string, std::less<>>;

/// The health of a service. Lookups leave out critical ones.
enum class Health : std::uint8_t { passing, warning, critical };
/// "passing", "warning", "critical".
std::string_view to_text(Health health);

/// A service that a member offers to all others (Agent::register_service). It exists as long as its
/// member does, and appears in Member::services.
struct Service {
  /// Distinguishes several services with the same name on one member; if empty, the name is used.
  std::string id = {};
  /// 1 to 63 letters, digits, '-' or '_', or several such parts with dots between them.
  std::string name = {};
  /// A host name or an IP address; if empty, the member's address.
  std::string address = {};
  /// 0 means no port.
  std::uint16_t port = 0;
  /// Sorted, without duplicates.
  std::vector<std::string> tags = {};
  Tags meta = {};
  Health health = Health::passing;
  /// The reason for its health: what its check found, or its program reported, at the last change.
  /// At most 256 bytes.
  std::string note = {};
  /// How its member checks it. The service is critical until it first answers, and after
  /// GroupCheck::misses failed checks in a row. Other members do not see this field.
  GroupCheck check = {};
  /// Alternatively, the service reports its own health (Agent::report_service, or by registering
  /// again), and becomes critical if it does not do so for this long: 100 ms to 24 h. Zero means
  /// that it need not report.
  std::chrono::nanoseconds ttl{0};
  /// The service is removed when it has been critical for this long: 1 s to 720 h. Zero means
  /// never.
  std::chrono::nanoseconds remove_after{0};

  bool operator==(const Service&) const = default;
};

}  // namespace rollcall
