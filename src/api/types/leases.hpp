// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/types/groups.hpp"
#include "api/types/status.hpp"
#include "election/messages.hpp"

namespace rollcall::election {

BOOST_DESCRIBE_ENUM(Action, read, join, renew, release, hand_over, drain);
BOOST_DESCRIBE_ENUM(Creator, unknown, self, other);
BOOST_DESCRIBE_STRUCT(Position, (),
                      (view, incarnation, leads, leader, creator, is_renumbered, is_watched, shards,
                       is_draining, is_leader_plain));

}  // namespace rollcall::election

/// Many leases in one request, and many watches on one stream.
namespace rollcall::api {

template <>
inline constexpr bool is_sparse<election::Position> = true;
ROLLCALL_API_FIELD(election::Position::is_renumbered, .name = "renumbered");
ROLLCALL_API_FIELD(election::Position::is_watched, .name = "watched");
ROLLCALL_API_FIELD(election::Position::is_draining, .name = "draining");
ROLLCALL_API_FIELD(election::Position::is_leader_plain, .name = "leader_plain",
                   .help = "The leader has joined as a plain member, and takes no turn.");

struct LeaseCall {
  election::Action action = {};
  std::string group = {};
  std::string id = {};
  std::uint64_t incarnation = 0;
  std::optional<GroupMemberSpec> member = {};
  std::string claim = {};
  bool watch = false;
  std::vector<HeldShard> shards = {};
  bool lapsed = false;
};
BOOST_DESCRIBE_STRUCT(LeaseCall, (),
                      (action, group, id, incarnation, member, claim, watch, shards, lapsed));
template <>
inline constexpr bool is_sparse<LeaseCall> = true;
ROLLCALL_API_FIELD(LeaseCall::action, .is_required = true);
ROLLCALL_API_FIELD(LeaseCall::group, .is_required = true);
ROLLCALL_API_FIELD(LeaseCall::id, .is_required = true);
ROLLCALL_API_FIELD(LeaseCall::incarnation, .help = "Required for all but a read and a join.");
ROLLCALL_API_FIELD(LeaseCall::shards, .help = "What a hand_over releases.");
ROLLCALL_API_FIELD(
    LeaseCall::lapsed,
    .help = "The holder had to stop for want of a renewal, which counts as a lost lease.");
ROLLCALL_API_FIELD(LeaseCall::claim,
                   .help = "A random text. A read says whether a join with it created the member.");
ROLLCALL_API_FIELD(LeaseCall::watch, .help = "End the lease when the witness sees its holder end.");

struct LeaseCalls {
  static constexpr std::size_t calls_max = 256;

  std::vector<LeaseCall> calls = {};
  std::string witness = {};
};
BOOST_DESCRIBE_STRUCT(LeaseCalls, (), (calls, witness));
template <>
inline constexpr bool is_sparse<LeaseCalls> = true;

struct LeaseAnswer {
  unsigned status = 200;
  std::optional<election::Position> position = {};
  std::optional<ErrorDetail> error = {};
};
BOOST_DESCRIBE_STRUCT(LeaseAnswer, (), (status, position, error));
template <>
inline constexpr bool is_sparse<LeaseAnswer> = true;
ROLLCALL_API_FIELD(LeaseAnswer::status, .help = "The HTTP status of the error.");

struct WitnessOffer {
  std::string id = {};
  std::string socket = {};
};
BOOST_DESCRIBE_STRUCT(WitnessOffer, (), (id, socket));

struct LeaseAnswers {
  std::vector<LeaseAnswer> answers = {};
  std::optional<WitnessOffer> offer = {};
};
BOOST_DESCRIBE_STRUCT(LeaseAnswers, (), (answers, offer));
ROLLCALL_API_FIELD(LeaseAnswers::offer, .help = "Only if a lease could not be watched.",
                   .if_default = Default::omitted);

enum class WatchType : std::uint8_t { group, service, events, shards };
BOOST_DESCRIBE_ENUM(WatchType, group, service, events, shards);

struct Watch {
  std::uint64_t key = 0;
  WatchType type = {};
  std::string name = {};
  std::optional<std::uint64_t> since = {};
  std::string member = {};
};
BOOST_DESCRIBE_STRUCT(Watch, (), (key, type, name, since, member));
template <>
inline constexpr bool is_sparse<Watch> = true;
ROLLCALL_API_FIELD(Watch::key, .help = "Chosen by the client.", .is_required = true);
ROLLCALL_API_FIELD(Watch::type, .is_required = true);
ROLLCALL_API_FIELD(Watch::member, .help = "In a group: send only the position of this id.");

struct WatchChanges {
  std::vector<Watch> add = {};
  std::vector<std::uint64_t> remove = {};
};
BOOST_DESCRIBE_STRUCT(WatchChanges, (), (add, remove));

/// The first event of a shared stream.
struct WatchStream {
  std::string id = {};
};
BOOST_DESCRIBE_STRUCT(WatchStream, (), (id));

/// The event "closed", with which an agent ends a stream.
struct StreamClosed {
  std::string reason = {};
  std::string message = {};
};
BOOST_DESCRIBE_STRUCT(StreamClosed, (), (reason, message));

/// The event "watch": the events up to the next such event belong to this key.
struct WatchMark {
  std::uint64_t key = 0;
  bool ended = false;
  unsigned status = 200;
  std::optional<ErrorDetail> error = {};
};
BOOST_DESCRIBE_STRUCT(WatchMark, (), (key, ended, status, error));
template <>
inline constexpr bool is_sparse<WatchMark> = true;

}  // namespace rollcall::api
