// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/api/types/groups.hpp"
#include "client/api/types/holds.hpp"
#include "client/api/types/status.hpp"
#include "client/election/messages.hpp"

namespace rollcall::election {

BOOST_DESCRIBE_ENUM(Action, read, join, renew, release, hand_over, drain, set_meta);
BOOST_DESCRIBE_ENUM(Creator, unknown, self, other);
BOOST_DESCRIBE_STRUCT(Position, (),
                      (view, incarnation, leads, leader, creator, is_renumbered, is_watched, shards,
                       is_draining));

}  // namespace rollcall::election

/// Many leases in one request, and many watches on one stream.
namespace rollcall::api {

template <>
inline constexpr bool is_sparse<election::Position> = true;
ROLLCALL_API_FIELD(election::Position::is_renumbered, .name = "renumbered");
ROLLCALL_API_FIELD(election::Position::is_watched, .name = "watched");
ROLLCALL_API_FIELD(election::Position::is_draining, .name = "draining");

/// Those of election::Action, and `hold`, which the agent turns into them.
enum class LeaseAction : std::uint8_t {
  read,
  join,
  renew,
  release,
  hand_over,
  drain,
  set_meta,
  hold
};
BOOST_DESCRIBE_ENUM(LeaseAction, read, join, renew, release, hand_over, drain, set_meta, hold);

constexpr LeaseAction lease_action(election::Action action) {
  return static_cast<LeaseAction>(action);
}
/// Not for `hold`.
constexpr election::Action plain_action(LeaseAction action) {
  return static_cast<election::Action>(action);
}
static_assert(lease_action(election::Action::set_meta) == LeaseAction::set_meta);

struct LeaseCall {
  LeaseAction action = {};
  std::string group = {};
  std::string id = {};
  std::uint64_t incarnation = 0;
  std::optional<GroupMemberSpec> member = {};
  std::string claim = {};
  bool watch = false;
  std::vector<HeldShard> shards = {};
  std::optional<bool> lapsed = {};
  std::string ticket = {};
  std::vector<HeldShard> released = {};
  bool drain = false;
  bool end = false;
  std::string process = {};
  std::optional<Tags> meta = {};
  /// Not a field: the first thing that is wrong in the JSON of a hold.
  std::optional<FieldProblem> problem = {};
};
BOOST_DESCRIBE_STRUCT(LeaseCall, (),
                      (action, group, id, incarnation, member, claim, watch, shards, lapsed, ticket,
                       released, drain, end, process, meta));
template <>
inline constexpr bool is_sparse<LeaseCall> = true;
ROLLCALL_API_FIELD(LeaseCall::action, .is_required = true);
ROLLCALL_API_FIELD(LeaseCall::group, .is_required = true);
ROLLCALL_API_FIELD(LeaseCall::id, .is_required = true);
ROLLCALL_API_FIELD(
    LeaseCall::incarnation,
    .help = "Required for all but a read, a join, a hold, and set_meta with a ticket.");
ROLLCALL_API_FIELD(LeaseCall::shards, .help = "What a hand_over releases.",
                   .allowed = "a list for a hand_over; the number of shards belongs in 'member'");
ROLLCALL_API_FIELD(
    LeaseCall::lapsed,
    .help = "The holder had to stop for want of a renewal, which counts as a lost lease.");
ROLLCALL_API_FIELD(LeaseCall::claim,
                   .help = "A random text. A read says whether a join with it created the member.");
ROLLCALL_API_FIELD(LeaseCall::watch, .help = "End the lease when the witness sees its holder end.");
ROLLCALL_API_FIELD(LeaseCall::ticket,
                   .help = "For a hold and its set_meta: from its latest answer.");
ROLLCALL_API_FIELD(LeaseCall::meta, .help = "For set_meta: it replaces the member's meta.");
ROLLCALL_API_FIELD(LeaseCall::released, .help = "For a hold: the grants whose work has stopped.");
ROLLCALL_API_FIELD(LeaseCall::drain,
                   .help = "For a hold: ask it for all its shards, and give it no more.");
ROLLCALL_API_FIELD(LeaseCall::end, .help = "For a hold: all its work has stopped, and it leaves.");
ROLLCALL_API_FIELD(LeaseCall::process, .help =
                                           "For a hold: end the lease when this process ends. "
                                           "BOOT_ID:PID_NAMESPACE:PID:START_TIME");

/// A mistake in a hold fails only that call. One in any other call fails the whole request.
template <>
struct Codec<LeaseCall> : ObjectCodec<LeaseCall> {
  static void read(const Reader& in, LeaseCall& call, const Field& field) {
    const auto action = in.find({.name = "action"});
    const bool is_hold = action && action->text() == "hold";
    ObjectCodec::read(is_hold ? in.as_root(call.problem) : in, call, field);
  }
};

struct LeaseCalls {
  static constexpr std::size_t calls_max = 256;

  std::vector<LeaseCall> calls = {};
  std::string witness = {};
  std::string bell = {};
};
BOOST_DESCRIBE_STRUCT(LeaseCalls, (), (calls, witness, bell));
ROLLCALL_API_FIELD(LeaseCalls::bell,
                   .help = "The id of a stream from GET /v1/watches, which rings for these holds.");
template <>
inline constexpr bool is_sparse<LeaseCalls> = true;

struct LeaseAnswer {
  unsigned status = 200;
  std::optional<election::Position> position = {};
  std::optional<ErrorDetail> error = {};
  std::optional<Holding> holding = {};
  std::optional<election::HoldEnd> ended = {};
};
BOOST_DESCRIBE_STRUCT(LeaseAnswer, (), (status, position, error, holding, ended));
template <>
inline constexpr bool is_sparse<LeaseAnswer> = true;
ROLLCALL_API_FIELD(LeaseAnswer::status, .help = "The HTTP status of the error.");
ROLLCALL_API_FIELD(LeaseAnswer::holding, .is_flat = true);
ROLLCALL_API_FIELD(LeaseAnswer::ended, .help = "The hold is over for good.");

struct WitnessOffer {
  std::string id = {};
  std::string socket = {};
};
BOOST_DESCRIBE_STRUCT(WitnessOffer, (), (id, socket));

struct WitnessPipe {
  std::string name = {};
};
BOOST_DESCRIBE_STRUCT(WitnessPipe, (), (name));
ROLLCALL_API_FIELD(WitnessPipe::name, .help = "A named pipe in the directory of http-socket.");

struct LeaseAnswers {
  std::vector<LeaseAnswer> answers = {};
  std::optional<WitnessOffer> offer = {};
  bool unknown_bell = false;
};
BOOST_DESCRIBE_STRUCT(LeaseAnswers, (), (answers, offer, unknown_bell));
ROLLCALL_API_FIELD(LeaseAnswers::unknown_bell,
                   .help = "This agent has no such stream, so no bell rings for these holds.",
                   .if_default = Default::omitted);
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
