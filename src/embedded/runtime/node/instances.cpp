// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/instances.hpp"

#include "base/address.hpp"
#include "base/letters.hpp"

namespace rollcall::runtime {
namespace {

std::optional<double> round_trip_ms(const Member& self, const Member& other) {
  using Milliseconds = std::chrono::duration<double, std::milli>;
  if (self.name == other.name) return std::nullopt;
  if (other.rtt) return Milliseconds(*other.rtt).count();
  if (!self.coordinates || !other.coordinates) return std::nullopt;
  return Milliseconds(estimated_rtt(*self.coordinates, *other.coordinates)).count();
}

}  // namespace

std::string host_of(const Member& member) {
  const auto host_port = parse_host_port(member.address);
  return host_port ? host_port->host : member.address;
}

ServiceInstances usable_instances(const MemberList& members, std::string_view name) {
  ServiceInstances found;
  for (const Member& member : members) {
    if (!is_there(member)) continue;
    for (const Service& one : member.services) {
      if (one.health == Health::critical || !equals_ignoring_case(one.name, name)) continue;
      found.push_back({.id = one.id,
                       .service = one.name,
                       .address = one.address.empty() ? host_of(member) : one.address,
                       .port = one.port,
                       .tags = one.tags,
                       .meta = one.meta,
                       .health = one.health,
                       .member = member.name,
                       .weight = weight_of(one),
                       .note = one.note,
                       .state = serving_state(member),
                       .rtt_ms = round_trip_ms(members.self(), member)});
    }
  }
  return found;
}

}  // namespace rollcall::runtime
