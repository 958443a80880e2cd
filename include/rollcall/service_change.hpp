// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "rollcall/service.hpp"
#include "rollcall/serving.hpp"

/// What Agent::change_services() does. Services are named by id; an empty one means the whole
/// member.
namespace rollcall {

struct RegisterService {
  Service service = {};
  /// If the service exists: whether what it has reported still counts, and whether checks stay that
  /// are not given here.
  bool keeps_health = false;
  bool keeps_checks = false;
  /// Other services, which lose their checks with the same ids in the same step.
  std::vector<std::string> takes_checks_from = {};
};

/// Replaces Options::services and Options::checks. Services that have not changed are not touched.
struct ConfigureServices {
  std::vector<Service> services = {};
  std::vector<NamedCheck> checks = {};
};

/// Adds a check, or replaces the one with its id.
struct RegisterCheck {
  std::string service = {};
  NamedCheck check = {};
  /// Unless zero, the new Service::remove_after.
  std::chrono::nanoseconds remove_after{0};
  /// As in RegisterService.
  std::vector<std::string> takes_checks_from = {};
};

/// Here and below, an empty check id means Service::check or Service::ttl.
struct DeregisterCheck {
  std::string service = {};
  std::string check = {};
};

/// For a check with a TTL.
struct ReportCheck {
  std::string service = {};
  std::string check = {};
  Health health = {};
  std::string note = {};
};

/// Makes it critical, whatever its checks find, until Resume. This outlasts a restart. If the
/// service is removed, the drain waits 7 days for its id to be registered again.
struct Drain {
  std::string service = {};
  std::string reason = {};
};

struct Resume {
  std::string service = {};
};

/// An entry of Agent::drains().
struct DrainInForce {
  /// Of the service; both are empty for the whole member.
  std::string id = {};
  std::string name = {};
  std::string reason = {};
  /// Only while the service is not registered: when the drain ends, unless the service returns.
  std::optional<std::chrono::system_clock::time_point> expires = {};
};

/// The steps of Agent::serving(), for a program that holds services on behalf of others.
/// Registers a service for as long as it has a hold. Repeating this renews the hold, and changes
/// nothing else. It does not wait for the disk.
struct HoldService {
  /// Together these name the hold; 1 to 64 bytes each.
  std::string holder = {};
  std::string key = {};
  /// Its `ttl` is how long the hold lasts without a renewal: 1 s to 24 h, or zero for no limit.
  Service service = {};
  PortCheck port_check = PortCheck::tcp;
  /// Whether the service is stored. After a restart it then waits 5 s for a new hold.
  bool outlasts_restart = true;
};

/// Ends a hold, or with an empty key all of a holder's. Unknown ones are no error.
struct ReleaseService {
  std::string holder = {};
  std::string key = {};
  /// The holder was disconnected but may be alive, so its services wait 5 s for a new hold.
  bool may_return = false;
};

using ServiceChange =
    std::variant<RegisterService, ConfigureServices, RegisterCheck, DeregisterCheck, ReportCheck,
                 Drain, Resume, HoldService, ReleaseService>;

}  // namespace rollcall
