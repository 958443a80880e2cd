// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/api/json.hpp"
#include "client/api/types/checks.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/service.hpp"

namespace rollcall {

BOOST_DESCRIBE_ENUM(Consistency, local, linearizable, stored);
BOOST_DESCRIBE_STRUCT(View, (), (group, number, leader, members, cause, term, index));
BOOST_DESCRIBE_STRUCT(ViewChange::Departure, (), (id, cause));
BOOST_DESCRIBE_STRUCT(ClusterLeader, (), (name, address, view, term));
BOOST_DESCRIBE_STRUCT(GroupMemberSpec, (),
                      (address, ttl, meta, check, ends_with_member, limit, shards, hand_over_time,
                       balance_after));
BOOST_DESCRIBE_STRUCT(HeldShard, (), (shard, token, is_asked));

}  // namespace rollcall

/// Views, groups and leaders.
namespace rollcall::api {

ROLLCALL_API_FIELD(View::number, .name = "view");
ROLLCALL_API_FIELD(View::members, .help = "Left out in the changes of large groups.");
/// A view that has a leader has members, whether it lists them or not.
template <>
inline constexpr auto omit_if<&View::members> =
    [](const View& view) { return !view.leader.empty() && view.members.empty(); };

template <>
inline constexpr bool is_sparse<GroupMemberSpec> = true;
ROLLCALL_API_FIELD(GroupMemberSpec::meta,
                   .allowed = R"(an object whose values are text, as {"role":"db"})");

ROLLCALL_API_FIELD(GroupMemberSpec::limit,
                   .help = "How many members lead at once; the same for all.", .min = 1,
                   .max = 4096);
ROLLCALL_API_FIELD(GroupMemberSpec::shards,
                   .help = "How many shards the members divide; the same for all.", .min = 1,
                   .max = 4096);
ROLLCALL_API_FIELD(
    GroupMemberSpec::hand_over_time,
    .help = "A worker that is asked for shards and releases none for this long loses its lease.");
ROLLCALL_API_FIELD(
    GroupMemberSpec::balance_after,
    .help = "Shares are evened out when no worker has joined or left for this long.");

ROLLCALL_API_FIELD(HeldShard::shard, .is_required = true);
ROLLCALL_API_FIELD(HeldShard::token, .is_required = true);
ROLLCALL_API_FIELD(HeldShard::is_asked, .name = "asked", .help = "The worker should release it.",
                   .if_default = Default::omitted);

/// The age of an agent's copy. That of a linearizable read is written as a plain 0.
struct Staleness {
  Duration age = {};
  bool is_linearizable = false;
};

template <>
struct Codec<Staleness> : Codec<Duration> {
  static void write(std::string& out, const Staleness& value, const Field& field) {
    if (!value.is_linearizable) return Codec<Duration>::write(out, value.age, field);
    out += '0';
  }
  static void read(const Reader& in, Staleness& value, const Field& field) {
    Codec<Duration>::read(in, value.age, field);
  }
};

struct Freshness {
  std::optional<Consistency> consistency = {};
  std::optional<Staleness> stale_ms = {};
};
BOOST_DESCRIBE_STRUCT(Freshness, (), (consistency, stale_ms));
ROLLCALL_API_FIELD(Freshness::consistency, .help = "Left out in watches.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Freshness::stale_ms, .help = "Null if the agent was never up to date.");

struct Views {
  std::uint64_t count = 0;
  std::vector<Ref<View>> views = {};
  std::optional<Freshness> freshness = {};
};
BOOST_DESCRIBE_STRUCT(Views, (), (count, views, freshness));
ROLLCALL_API_FIELD(Views::freshness, .is_flat = true);

struct GroupSummary {
  std::string group = {};
  std::uint64_t view = 0;
  std::string leader = {};
  std::uint64_t members = 0;
  std::uint32_t limit = 1;
  std::uint32_t shards = 0;
  std::uint64_t waiters = 0;
  std::string agent = {};
  std::string token_name = {};
  std::optional<WallTime> held_since = {};
  std::optional<WallTime> waiting_since = {};
  std::string problem = {};
  std::vector<std::string> ids = {};
  std::uint64_t holds = 0;
};
BOOST_DESCRIBE_STRUCT(GroupSummary, (),
                      (group, view, leader, members, limit, shards, waiters, agent, token_name,
                       held_since, waiting_since, problem, ids, holds));
ROLLCALL_API_FIELD(GroupSummary::limit, .help = "Left out if 1.", .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::shards, .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::waiters, .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::agent, .help = "Of the first member.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::token_name, .help = "Of the first member.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::held_since, .help = "Of the first member.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::waiting_since, .help = "Of the first waiter.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::problem, .help = "condemned, stuck, unowned or draining.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::ids, .help = "With ?agent=: its first 8 members.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupSummary::holds,
                   .help = "With ?agent=: how many of its members are at work.",
                   .if_default = Default::omitted);

struct Groups {
  std::uint64_t count = 0;
  std::uint64_t total = 0;
  std::uint64_t unknown_leases = 0;
  LazyList<GroupSummary> groups = {};
  std::optional<Freshness> freshness = {};
};
BOOST_DESCRIBE_STRUCT(Groups, (), (count, total, unknown_leases, groups, freshness));
ROLLCALL_API_FIELD(Groups::total, .help = "How many groups match, also beyond ?limit=.");
ROLLCALL_API_FIELD(Groups::unknown_leases,
                   .help = "With ?agent=: the leases whose agent is not known.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Groups::freshness, .is_flat = true);

struct GroupMember {
  std::string id = {};
  std::string address = {};
  Ref<Tags> meta = {};
  std::uint64_t since = 0;
  Duration ttl = {};
  std::string responsible = {};
  std::optional<MemberCheck> check = {};
  std::string agent = {};
  std::string token_name = {};
  std::optional<WallTime> joined_at = {};
  std::optional<WallTime> held_since = {};
  bool draining = false;
  bool ends_with_member = false;
};
BOOST_DESCRIBE_STRUCT(GroupMember, (),
                      (id, address, meta, since, ttl, responsible, check, agent, token_name,
                       joined_at, held_since, draining, ends_with_member));
ROLLCALL_API_FIELD(GroupMember::ends_with_member, .help = "It is removed when its agent fails.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupMember::agent, .help = "The agent through which it took its lease.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupMember::token_name, .help = "Of the API token that it joined with.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupMember::draining, .help = "It was asked to stop, or for all its shards.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupMember::joined_at, .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupMember::held_since, .help = "Left out while it waits, and in changes.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupMember::ttl, .help = "Null if the member has no lease.",
                   .if_default = Default::null);
ROLLCALL_API_FIELD(GroupMember::check, .if_default = Default::omitted);

struct Group {
  std::string group = {};
  std::uint64_t view = 0;
  std::string leader = {};
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  std::string cause = {};
  std::uint32_t limit = 1;
  std::uint32_t shards = 0;
  std::uint64_t count = 0;
  LazyList<GroupMember> members = {};
  std::optional<Freshness> freshness = {};
};
BOOST_DESCRIBE_STRUCT(Group, (),
                      (group, view, leader, term, index, cause, limit, shards, count, members,
                       freshness));
ROLLCALL_API_FIELD(Group::limit, .help = "The first members lead, up to this many. Left out if 1.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Group::shards, .help = "Only if the group has shards.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Group::freshness, .is_flat = true);

/// A view, and how it differs from the one before.
struct ViewChange {
  Ref<View> view = {};
  LazyList<GroupMember> joined = {};
  std::vector<rollcall::ViewChange::Departure> left = {};
  LazyList<GroupMember> updated = {};
  /// Only in the first view of a watch.
  std::optional<Freshness> freshness = {};
};
BOOST_DESCRIBE_STRUCT(ViewChange, (), (view, joined, left, updated, freshness));
ROLLCALL_API_FIELD(ViewChange::freshness, .is_flat = true);
ROLLCALL_API_FIELD(ViewChange::view, .is_flat = true);

struct GroupChange {
  std::string group = {};
  std::string id = {};
  std::uint64_t view = 0;
  bool changed = false;
  std::optional<bool> leads = {};
  std::uint64_t incarnation = 0;
  bool stays = false;
};
BOOST_DESCRIBE_STRUCT(GroupChange, (), (group, id, view, changed, leads, incarnation, stays));
ROLLCALL_API_FIELD(GroupChange::stays,
                   .help = "After DELETE: it was told to stop, and stays until its lease ends.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(
    GroupChange::incarnation,
    .help = "Only if this request added the member or drained its lease, or if it stays.",
    .if_default = Default::omitted);
ROLLCALL_API_FIELD(GroupChange::leads, .help = "Only after joining.",
                   .if_default = Default::omitted);

/// Left out if the request gave no incarnation, and the agent cannot tell it yet.
struct Standing {
  std::uint64_t view = 0;
  bool leads = false;
  bool watched = false;
  std::vector<HeldShard> shards = {};
};
BOOST_DESCRIBE_STRUCT(Standing, (), (view, leads, watched, shards));
ROLLCALL_API_FIELD(Standing::shards, .help = "Only if the member owns any.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Standing::watched, .help = "Whether the lease ends with the named process.");

struct Renewed {
  std::string group = {};
  std::string id = {};
  bool renewed = true;
  std::uint64_t incarnation = 0;
  std::optional<Standing> standing = {};
};
BOOST_DESCRIBE_STRUCT(Renewed, (), (group, id, renewed, incarnation, standing));
ROLLCALL_API_FIELD(Renewed::incarnation,
                   .help = "Only if the request did not give it, and the agent knows it.",
                   .if_default = Default::omitted);
ROLLCALL_API_FIELD(Renewed::standing, .is_flat = true);

struct Founded {
  std::string log = {};
  std::vector<std::string> voters = {};
};
BOOST_DESCRIBE_STRUCT(Founded, (), (log, voters));
ROLLCALL_API_FIELD(Founded::log, .help = "The id of the new Raft log.");
ROLLCALL_API_FIELD(Founded::voters, .help = "The members that vote so far.");

struct Voters {
  std::uint64_t voters = 0;
};
BOOST_DESCRIBE_STRUCT(Voters, (), (voters));
ROLLCALL_API_FIELD(Voters::voters, .help = "1, 3 or 5.", .allowed = "1, 3 or 5 voters",
                   .is_required = true);

struct NewLeader {
  std::string name = {};
};
BOOST_DESCRIBE_STRUCT(NewLeader, (), (name));
ROLLCALL_API_FIELD(NewLeader::name, .help = "A live member.", .allowed = "the name of a member",
                   .is_required = true);

/// What `rollcall backup --show` prints.
struct BackupContents {
  std::string cluster = {};
  std::string log = {};
  std::int64_t taken = 0;
  std::vector<Group> groups = {};
  bool possibly_old = false;
};
BOOST_DESCRIBE_STRUCT(BackupContents, (), (cluster, log, taken, groups, possibly_old));

}  // namespace rollcall::api
