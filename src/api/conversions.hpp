// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "api/types/events.hpp"
#include "api/types/groups.hpp"

namespace rollcall::api {

/// What readers may see of a check's target.
using ShowTarget = std::function<std::string(const std::string&)>;

// From the types of the library. The results borrow from the arguments.
Event to_api(const rollcall::Event& event);
Group shown_group(const rollcall::Group& group, const ShowTarget& show);
LazyList<GroupMember> shown_members(const std::vector<rollcall::GroupMember>& members,
                                    const ShowTarget& show);

}  // namespace rollcall::api
