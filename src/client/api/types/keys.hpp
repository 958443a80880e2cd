// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "rollcall/keys.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(KeyStep, add, use);
BOOST_DESCRIBE_STRUCT(KeyChange, (), (step, key, cut_off, expel));
BOOST_DESCRIBE_STRUCT(MemberKeys, (), (member, running, keys, saved, expelled, is_short_lived));

}  // namespace rollcall

/// The cluster's keys. Answers have only their ids.
namespace rollcall::api {

ROLLCALL_API_FIELD(MemberKeys::member, .name = "name");
ROLLCALL_API_FIELD(MemberKeys::is_short_lived, .name = "short_lived",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(KeyChange::step, .allowed = "add or use; DELETE removes a key");
ROLLCALL_API_FIELD(KeyChange::key, .if_default = Default::omitted);
ROLLCALL_API_FIELD(KeyChange::cut_off, .allowed = "a list of members' names",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(KeyChange::expel, .allowed = "a list of members' names",
                   .if_default = Default::omitted);

struct Keys {
  std::vector<std::string> keys = {};
  std::uint64_t change = 0;
  bool agreed = false;
  std::vector<MemberKeys> members = {};
};
BOOST_DESCRIBE_STRUCT(Keys, (), (keys, change, agreed, members));

}  // namespace rollcall::api
