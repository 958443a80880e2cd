// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "client/api/json.hpp"
#include "rollcall/health_check.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(CheckType, tcp, http, grpc, command);
BOOST_DESCRIBE_STRUCT(GroupCheck, (),
                      (type, target, interval, timeout, misses, successes, status, method, headers,
                       body));

}  // namespace rollcall

/// Health checks, as requests, configuration files and the flags --check-… give them.
namespace rollcall::api {

template <>
inline constexpr bool is_sparse<GroupCheck> = true;
ROLLCALL_API_FIELD(
    GroupCheck::type,
    .allowed = R"("tcp", "http" or "grpc"; "command" only in an agent's own configuration file)",
    .is_required = true);
ROLLCALL_API_FIELD(GroupCheck::target, .alias = "url");
ROLLCALL_API_FIELD(GroupCheck::interval, .help = "The time between two checks");
ROLLCALL_API_FIELD(GroupCheck::timeout, .help = "How long a check waits for an answer");
ROLLCALL_API_FIELD(GroupCheck::misses, .help = "How many checks in a row must fail", .min = 1,
                   .max = 100);
ROLLCALL_API_FIELD(
    GroupCheck::successes,
    .help = "How many checks in a row must succeed before it is passing again; default: 1",
    .min = 1, .max = 100);
ROLLCALL_API_FIELD(GroupCheck::status,
                   .help = "The status that a check by HTTP expects; default: any from 200 to 399",
                   .min = 200, .max = 599);

ROLLCALL_API_FIELD(GroupCheck::method, .help = "The method of a check by HTTP; default: GET");
ROLLCALL_API_FIELD(GroupCheck::body, .help = "The body that a check by HTTP sends");

/// An omitted timeout is read as at most the interval, so a longer one must be written.
template <>
inline constexpr auto omit_if<&GroupCheck::timeout> = [](const GroupCheck& check) {
  return check.timeout == GroupCheck().timeout && check.timeout <= check.interval;
};

/// Also reads one word in place of the object: "tcp", "http://10.0.0.7/up".
template <>
struct Codec<GroupCheck> : ObjectCodec<GroupCheck> {
  static void read(const Reader& in, GroupCheck& check, const Field& field);
  /// From an object whose keys the caller has checked.
  static void read_fields(const Reader& in, GroupCheck& check);
  static Schema schema(const Field& field);
};

/// The check of a group's member. Only services can have the fields that are missing here.
struct MemberCheck {
  CheckType type = {};
  std::string target = {};
  Duration interval = {};
  Duration timeout = {};
  std::uint16_t misses = 0;
};
BOOST_DESCRIBE_STRUCT(MemberCheck, (), (type, target, interval, timeout, misses));

}  // namespace rollcall::api
