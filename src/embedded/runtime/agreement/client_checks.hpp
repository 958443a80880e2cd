// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>

#include "embedded/runtime/network/health_checks.hpp"
#include "protocol/registry/commands.hpp"

namespace rollcall::runtime {

/// Receives reports of clients that fail their checks.
class ClientChecksHost {
 public:
  /// So many checks in a row as the client allows were missed; again at each further one.
  virtual void on_check_failed(const registry::LeaseName& lease) = 0;
  /// Says why, before the first of those calls.
  virtual void warn(std::string message) = 0;

 protected:
  ~ClientChecksHost() = default;
};

/// The health checks of the clients that this member is responsible for, by their leases.
class ClientChecks : private HealthChecks {
 public:
  ClientChecks(boost::asio::io_context& io, Resolver& resolver, std::uint64_t seed,
               ClientChecksHost& host)
      : HealthChecks(io, resolver, seed),
        host_(host) {}

  /// `host`: an IP to connect to in place of the target's.
  void begin(const registry::LeaseName& lease, const registry::Check& check,
             const std::string& host = {}) {
    auto target = member::parse_target(check);
    if (!target) return end(lease);  // a program with other rules let this client in
    target->via = parse_host_port(host, target->host_port.port);
    HealthChecks::begin(
        key_of(lease),
        {.subject = Subject::client,
         .check = {.interval = check.interval, .timeout = check.timeout, .misses = check.misses},
         .target = std::move(*target),
         .on_health = [this, lease, has_warned = false](Health health,
                                                        const std::string& note) mutable {
           if (health != Health::critical) return;
           if (!std::exchange(has_warned, true)) {
             host_.warn("'" + lease.id + "' is due for removal from the group '" + lease.group +
                        "', because this member's checks of it failed: " + note);
           }
           host_.on_check_failed(lease);
         }});
  }
  void end(const registry::LeaseName& lease) { HealthChecks::end(key_of(lease)); }

  using HealthChecks::end_all;
  using HealthChecks::probes;
  using HealthChecks::probes_max;
  using HealthChecks::size;
  using HealthChecks::stop;

 private:
  static std::string key_of(const registry::LeaseName& lease) {
    return std::to_string(lease.granted) + " " + lease.group + " " + lease.id;
  }

  ClientChecksHost& host_;
};

}  // namespace rollcall::runtime
