// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

#include "protocol/registry/commands.hpp"
#include "protocol/registry/group.hpp"
#include "protocol/registry/sessions.hpp"

/// The conditions of the commands that clients cause. The registry decides them when it applies a
/// command, so none depends on how old the proposer's copy was.
///
/// Source: PROTOCOL.md, "Conditions".
namespace rollcall::registry {

/// What decides whether a new member takes turns.
struct Newcomer {
  std::string_view group;
  std::string_view id;
  Terms terms;
  Duration ttl{};
  bool has_auto_key = false;
};
bool takes_turns(const Newcomer& newcomer);
bool takes_turns(const Join& join);

/// Returns why the join is refused, or else makes its spec what the entry is to become. `group` is
/// null if there is none yet.
///
/// A join with a claim only creates, so a late repeat undoes nothing. One without a claim changes
/// only the address and the meta of an entry that has one, and never takes the lease from a turn.
std::optional<Status> complete_join(Join& join, const Group* group, WallTime now);

/// What the entry is with this meta.
MemberSpec with_meta(const Member& member, Meta meta);

/// Whether the member may still be working, and so must be told to stop instead of taken out.
bool must_stay(const Group& group, const Member& member, Dismiss::Reason reason);
/// Whether that is so once it has its turn.
bool must_stay_as_holder(const Group& group, const Member& member, Dismiss::Reason reason);

/// Why the member cannot be drained, or not in favour of that successor.
std::optional<Status> refusal_of_drain(const Group& group, const Member& member,
                                       std::string_view successor);

}  // namespace rollcall::registry
