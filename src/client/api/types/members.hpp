// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "rollcall/member.hpp"
#include "rollcall/phase.hpp"
#include "rollcall/steadiness.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(MemberState, alive, suspect, failed, left);
BOOST_DESCRIBE_STRUCT(Member, (),
                      (name, id, address, state, incarnation, since, tags, rtt, version,
                       is_short_lived));
BOOST_DESCRIBE_STRUCT(Steadiness, (), (member, penalty, flaps, hold_down, time_allowed));
BOOST_DESCRIBE_STRUCT(JoinAttempt, (), (seed, joined, outcome));

}  // namespace rollcall

/// Members, and joining and leaving the cluster.
namespace rollcall::api {

ROLLCALL_API_FIELD(Member::rtt, .name = "rtt_ms");
ROLLCALL_API_FIELD(Member::is_short_lived, .name = "short_lived",
                   .help = "Whether it runs with vote: never.", .if_default = Default::omitted);
ROLLCALL_API_FIELD(Steadiness::member, .is_flat = true);
ROLLCALL_API_FIELD(Steadiness::hold_down, .name = "hold_down_ms");
ROLLCALL_API_FIELD(Steadiness::time_allowed, .name = "time_allowed_ms");

struct MemberList {
  std::string cluster = {};
  std::string self = {};
  std::uint64_t count = 0;
  std::vector<Ref<Member>> members = {};
};
BOOST_DESCRIBE_STRUCT(MemberList, (), (cluster, self, count, members));

struct Suspects {
  std::string cluster = {};
  std::string self = {};
  std::uint64_t count = 0;
  std::vector<Steadiness> members = {};
  std::vector<Steadiness> damped = {};
};
BOOST_DESCRIBE_STRUCT(Suspects, (), (cluster, self, count, members, damped));
ROLLCALL_API_FIELD(Suspects::damped, .help = "Members that are alive, but have flapped recently.");

struct RoundTrip {
  std::string from = {};
  std::string to = {};
  Duration rtt_ms = {};
  bool measured = false;
};
BOOST_DESCRIBE_STRUCT(RoundTrip, (), (from, to, rtt_ms, measured));

struct TagPatch {
  std::map<std::string, std::optional<std::string>, std::less<>> tags = {};
};
BOOST_DESCRIBE_STRUCT(TagPatch, (), (tags));
ROLLCALL_API_FIELD(TagPatch::tags, .help = "Null removes a tag.", .is_required = true);

struct MemberTags {
  Tags tags = {};
};
BOOST_DESCRIBE_STRUCT(MemberTags, (), (tags));

struct JoinRequest {
  std::vector<std::string> addresses = {};
};
BOOST_DESCRIBE_STRUCT(JoinRequest, (), (addresses));
ROLLCALL_API_FIELD(JoinRequest::addresses, .allowed = "a list of HOST:PORT", .is_required = true);

struct Joined {
  std::uint64_t joined = 0;
  std::vector<JoinAttempt> attempts = {};
};
BOOST_DESCRIBE_STRUCT(Joined, (), (joined, attempts));

struct Cancelled {
  bool cancelled = true;
};
BOOST_DESCRIBE_STRUCT(Cancelled, (), (cancelled));

struct Left {
  bool left = true;
  std::optional<bool> keeps_vote = {};
  bool still_needed = false;
};
BOOST_DESCRIBE_STRUCT(Left, (), (left, keeps_vote, still_needed));
ROLLCALL_API_FIELD(Left::still_needed,
                   .help = "Whether the voters that stay are no majority without it.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Left::keeps_vote, .help = "Whether no other member could take this one's vote.",
                   .if_default = Default::omitted);

}  // namespace rollcall::api
