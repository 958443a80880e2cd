// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "rollcall/lookup.hpp"
#include "rollcall/member.hpp"

namespace rollcall::runtime {

/// Its address without the port.
std::string host_of(const Member& member);

/// As users of its services see it: alive during a planned restart.
inline MemberState serving_state(const Member& member) {
  return member.is_restarting ? MemberState::alive : member.state;
}

/// Alive, or suspected to be not.
inline bool is_there(const Member& member) {
  return serving_state(member) == MemberState::alive || member.state == MemberState::suspect;
}

/// For its present health.
inline std::uint16_t weight_of(const Service& service) {
  return service.health == Health::warning ? service.warning_weight : service.weight;
}

/// Those that are not critical, whatever the case of the name.
ServiceInstances usable_instances(const MemberList& members, std::string_view name);

}  // namespace rollcall::runtime
