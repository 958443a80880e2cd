// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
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

/// One of several checks of a service, or a check of a whole member.
struct NamedCheck {
  /// If empty, "service:ID:N" for the Nth check of the service ID. At most 200 bytes.
  std::string id = {};
  /// For people; cut to 256 bytes each.
  std::string name = {};
  std::string description = {};
  /// One of these two, as in Service. Other members see only the check's type.
  GroupCheck check = {};
  std::chrono::nanoseconds ttl{0};
  /// In a registration: the health until the first result or report.
  Health health = Health::critical;
  std::string note = {};
  /// Its service is removed when this check has been critical for this long, whatever the others
  /// find: 1 s to 720 h. Zero means never. Other members do not see this field.
  std::chrono::nanoseconds remove_after{0};

  bool operator==(const NamedCheck&) const = default;
};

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
  /// The service is removed when it has been critical for this long, by any of its checks: 1 s to
  /// 720 h. Zero means never. See also NamedCheck::remove_after.
  std::chrono::nanoseconds remove_after{0};
  /// Its share of the traffic while it is passing (at least 1), and while it has a warning.
  std::uint16_t weight = 1;
  std::uint16_t warning_weight = 1;
  /// Up to 32 further checks. The worst of all checks, and of its member's, gives its health.
  std::vector<NamedCheck> checks = {};
  /// The reason, which may be empty, while it is drained (see Drain). A registration leaves this as
  /// it is.
  std::optional<std::string> drained = {};
  /// What only another API reads back, such as Consul's tagged addresses.
  Tags annotations = {};

  bool operator==(const Service&) const = default;
};

}  // namespace rollcall
