// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/api/types/events.hpp"
#include "client/api/types/groups.hpp"

namespace rollcall::api {

/// What readers may see of a check's target.
using ShowTarget = std::function<std::string(const std::string&)>;

// From the types of the library. The results borrow from the arguments.
Event to_api(const rollcall::Event& event);
Group shown_group(const rollcall::Group& group, const ShowTarget& show);
std::optional<Freshness> shown_freshness(const rollcall::Group& group);
std::optional<Duration> staleness_in(const std::optional<Freshness>& freshness);
LazyList<GroupMember> shown_members(const std::vector<rollcall::GroupMember>& members,
                                    const ShowTarget& show);

// To the types of the library.
/// Empty for a type of a later version.
std::optional<rollcall::Event> from_api(Event event);
rollcall::Group from_api(const Group& group);
rollcall::ViewChange from_api(const ViewChange& change);
GroupOutcome from_api(const GroupChange& change);
GroupOutcome from_api(const Renewed& renewed);

}  // namespace rollcall::api
