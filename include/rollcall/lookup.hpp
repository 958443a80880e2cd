// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "rollcall/language.hpp"
#ifdef ROLLCALL_HAS_CXX23

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"
#include "rollcall/service.hpp"

namespace rollcall {

/// One place where a service runs.
struct ServiceInstance {
  std::string id = {};
  std::string service = {};
  /// A host name or an IP address, without the port.
  std::string address = {};
  std::uint16_t port = 0;
  std::vector<std::string> tags = {};
  Tags meta = {};
  Health health = {};
  /// The name of the member that offers it.
  std::string member = {};
  /// The one that counts for its present health.
  std::uint16_t weight = 1;
  /// What its check or its latest report said.
  std::string note = {};
  /// Of its member: alive or suspect.
  MemberState state = MemberState::alive;
  /// The round-trip time to its member, if that is another one and the time is known.
  std::optional<double> rtt_ms = {};

  /// Ignores the last three fields, which change often. A watch does not report their changes.
  bool operator==(const ServiceInstance& other) const {
    return id == other.id && service == other.service && address == other.address &&
           port == other.port && tags == other.tags && meta == other.meta &&
           health == other.health && member == other.member && weight == other.weight;
  }
};

/// Sorted by member and id.
using ServiceInstances = std::vector<ServiceInstance>;

/// A watch calls back with the present state, and again after changes; several changes may come as
/// one. Each watch has a thread of its own, on which the callback may wait and call any function.
using OnInstances = std::function<void(const ServiceInstances&)>;
/// A group that does not exist yet has view 0 and no members.
using OnGroup = std::function<void(const Group&)>;

/// Who owns a key, by weighted rendezvous hashing; empty if there is nobody. When an owner goes,
/// only its keys move. This is no lock: programs with different lists name different owners.
std::optional<ServiceInstance> owner_of(std::string_view key,
                                        std::span<const ServiceInstance> instances);
/// A member's weight is the number from 0 to 65535 in its meta key "weight", or else 1.
std::optional<GroupMember> owner_of(std::string_view key, const Group& group);

}  // namespace rollcall

#endif
