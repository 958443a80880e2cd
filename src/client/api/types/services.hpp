// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "client/api/types/checks.hpp"
#include "client/api/types/members.hpp"
#include "rollcall/lookup.hpp"
#include "rollcall/service.hpp"
#include "rollcall/service_change.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(Health, passing, warning, critical);
BOOST_DESCRIBE_STRUCT(ServiceInstance, (),
                      (id, service, address, port, tags, meta, health, member, weight, note, state,
                       rtt_ms));
BOOST_DESCRIBE_STRUCT(DrainInForce, (), (id, name, reason, expires));
BOOST_DESCRIBE_STRUCT(NamedCheck, (), (id, name, description, check, ttl, health, remove_after));
BOOST_DESCRIBE_STRUCT(Service, (),
                      (name, id, address, port, tags, meta, health, note, check, ttl, remove_after,
                       checks, weight, warning_weight));

}  // namespace rollcall

/// Services: registering them, and looking them up.
namespace rollcall::api {

template <>
inline constexpr bool is_sparse<Service> = true;

template <>
inline constexpr bool is_sparse<NamedCheck> = true;
ROLLCALL_API_FIELD(Service::warning_weight, .alias = "warning-weight");
ROLLCALL_API_FIELD(Service::remove_after, .alias = "remove-after");
ROLLCALL_API_FIELD(NamedCheck::remove_after, .alias = "remove-after");

/// It may also be written like Service::check, with its other fields beside `type`.
template <>
struct Codec<NamedCheck> : ObjectCodec<NamedCheck> {
  static void read(const Reader& in, NamedCheck& one, const Field& field);
};

struct Report {
  Health health = {};
  std::string note = {};
};
BOOST_DESCRIBE_STRUCT(Report, (), (health, note));
ROLLCALL_API_FIELD(Report::health, .is_required = true);
template <>
inline constexpr bool is_sparse<Report> = true;

struct Registered {
  std::string id = {};
};
BOOST_DESCRIBE_STRUCT(Registered, (), (id));

struct Reported {
  std::string id = {};
  Health health = {};
};
BOOST_DESCRIBE_STRUCT(Reported, (), (id, health));

struct DrainRequest {
  std::string reason = {};
};
BOOST_DESCRIBE_STRUCT(DrainRequest, (), (reason));

struct Drained {
  bool drained = false;
  std::string note = {};
};
BOOST_DESCRIBE_STRUCT(Drained, (), (drained, note));
ROLLCALL_API_FIELD(Drained::note, .if_default = Default::omitted);

struct DrainList {
  std::vector<DrainInForce> drains = {};
};
BOOST_DESCRIBE_STRUCT(DrainList, (), (drains));

struct Removed {
  bool removed = true;
};
BOOST_DESCRIBE_STRUCT(Removed, (), (removed));

struct ServiceSummary {
  std::string service = {};
  std::uint64_t count = 0;
  std::uint64_t passing = 0;
  std::vector<std::string> tags = {};
};
BOOST_DESCRIBE_STRUCT(ServiceSummary, (), (service, count, passing, tags));

struct ServiceList {
  std::uint64_t count = 0;
  std::vector<ServiceSummary> services = {};
};
BOOST_DESCRIBE_STRUCT(ServiceList, (), (count, services));

struct Instance {
  std::string id = {};
  std::string service = {};
  std::string address = {};
  std::uint16_t port = 0;
  std::vector<std::string> tags = {};
  Tags meta = {};
  Health health = {};
  std::string note = {};
  std::string member = {};
  MemberState state = {};
  std::optional<double> rtt_ms = {};
  /// The one that counts for its present health.
  std::uint16_t weight = 1;
  bool drained = false;
};
BOOST_DESCRIBE_STRUCT(Instance, (),
                      (id, service, address, port, tags, meta, health, note, member, state, rtt_ms,
                       weight, drained));

struct Instances {
  std::string service = {};
  std::uint64_t count = 0;
  std::uint64_t index = 0;
  std::vector<Instance> instances = {};
};
BOOST_DESCRIBE_STRUCT(Instances, (), (service, count, index, instances));

/// The part of Instances that the library has.
struct InstanceList {
  ServiceInstances instances = {};
};
BOOST_DESCRIBE_STRUCT(InstanceList, (), (instances));

/// Source: prometheus.io, "HTTP SD".
struct PrometheusTarget {
  std::vector<std::string> targets = {};
  Entries<std::string> labels = {};
};
BOOST_DESCRIBE_STRUCT(PrometheusTarget, (), (targets, labels));

}  // namespace rollcall::api
