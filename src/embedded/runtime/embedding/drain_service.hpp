// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "rollcall/groups.hpp"

/// An operator's safe way to take work away from a member of a group.
///
/// Errors:  as for Groups.
/// Threads: as for Groups.
namespace rollcall::runtime {

/// Asks a worker for all its shards, or any other member to stop. The latter's lease is not renewed
/// any more, and the outcome has its incarnation. Errors: not_allowed, if it has no lease.
void drain_member(Groups& groups, const LeaseHolder& member, Groups::Timeout timeout,
                  Groups::Callback<GroupOutcome> done);

/// Ends the drain of a worker. Errors: not_allowed for any other member.
void resume_member(Groups& groups, const LeaseHolder& member, Groups::Timeout timeout,
                   const Groups::Callback<GroupOutcome>& done);

/// Groups::leave(), remove() and remove_now().
enum class Dismissal : std::uint8_t { leave, remove, remove_now };

class AgreementLoop;
/// Takes out whichever member has that id. One that may be working is drained or condemned instead,
/// unless `how` is remove_now. Call it on the agreement's thread.
void dismiss_member(AgreementLoop& loop, const LeaseHolder& member, Dismissal how,
                    Groups::Timeout timeout, const Groups::Callback<GroupOutcome>& done);

}  // namespace rollcall::runtime
