// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "rollcall/groups.hpp"

/// An operator's safe way to take work away from a member of a group.
///
/// Errors:  as for Groups.
/// Threads: as for Groups.
namespace rollcall::runtime {

/// Asks a worker for all its shards, or any other member to stop. The latter's lease is not renewed
/// any more, and the outcome has its incarnation. `successor` is the waiter that leads next, or
/// empty for the next in line. Errors: not_allowed, if it has no lease or no such successor.
void drain_member(Groups& groups, const LeaseHolder& member, const std::string& successor,
                  Groups::Timeout timeout, Groups::Callback<GroupOutcome> done);

/// Ends the drain of a worker. Errors: not_allowed for any other member.
void resume_member(Groups& groups, const LeaseHolder& member, Groups::Timeout timeout,
                   const Groups::Callback<GroupOutcome>& done);

}  // namespace rollcall::runtime
