// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "client/api/types/groups.hpp"
#include "rollcall/groups.hpp"
#include "system/http/message.hpp"

/// Views and groups as the API shows them. The results borrow from the arguments.
namespace rollcall::agent {

/// The group that the failure detectors feed.
inline constexpr const char* cluster_group = "cluster";

api::Group to_api(const Group& group);
api::ViewChange to_api(const ViewChange& change);
/// The current view for a reader that has none yet: all its members appear as joined.
api::ViewChange first_view(const Group& group);
api::Freshness freshness_of(Consistency consistency, std::optional<Duration> stale_for);

/// How a failure of the agreed side is answered: an unknown member, where no member was asked for,
/// is an unknown group.
http::Response group_failure(const Error& error, const std::string& group);
}  // namespace rollcall::agent
