// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "client/api/types/members.hpp"
#include "client/api/types/settings.hpp"

/// The answers of the paths that older systems have. They are not in /openapi.json.
namespace rollcall::api {

struct LegacyMember {
  std::string id = {};
  std::uint64_t incarnation = 0;
  MemberState state = {};
  std::string last_update = {};
};
BOOST_DESCRIBE_STRUCT(LegacyMember, (), (id, incarnation, state, last_update));

struct LegacyMemberList {
  std::vector<LegacyMember> members = {};
  std::uint64_t count = 0;
};
BOOST_DESCRIBE_STRUCT(LegacyMemberList, (), (members, count));

struct LegacySelf {
  std::string self_id = {};
  Ref<Member> member = {};
};
BOOST_DESCRIBE_STRUCT(LegacySelf, (), (self_id, member));
ROLLCALL_API_FIELD(LegacySelf::member, .is_flat = true);

struct LegacyProtocol {
  Detector protocol = {};
  Suspicion suspicion = {};
};
BOOST_DESCRIBE_STRUCT(LegacyProtocol, (), (protocol, suspicion));

struct LegacySwitch {
  LegacyProtocol protocol = {};
  std::string suspicion_time = {};
  std::uint64_t new_version = 0;
  Entries<RawJson> effective = {};
};
BOOST_DESCRIBE_STRUCT(LegacySwitch, (), (protocol, suspicion_time, new_version, effective));
ROLLCALL_API_FIELD(LegacySwitch::protocol, .is_flat = true);

}  // namespace rollcall::api
