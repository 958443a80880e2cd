// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "rollcall/service.hpp"

/// What Agent::change_services() does. Services are named by id; an empty one means the whole
/// member.
namespace rollcall {

struct RegisterService {
  Service service = {};
  /// If the service exists: whether what it has reported still counts, and whether checks stay that
  /// are not given here.
  bool keeps_health = false;
  bool keeps_checks = false;
};

/// Replaces Options::services. Services that have not changed are not touched.
struct ConfigureServices {
  std::vector<Service> services = {};
};

/// Adds a check, or replaces the one with its id.
struct RegisterCheck {
  std::string service = {};
  NamedCheck check = {};
  /// Unless zero, the new Service::remove_after.
  std::chrono::nanoseconds remove_after{0};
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

/// Makes it critical, whatever its checks find, until Resume. This outlasts a restart.
struct Drain {
  std::string service = {};
  std::string reason = {};
};

struct Resume {
  std::string service = {};
};

using ServiceChange = std::variant<RegisterService, ConfigureServices, RegisterCheck,
                                   DeregisterCheck, ReportCheck, Drain, Resume>;

}  // namespace rollcall
