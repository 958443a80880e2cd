// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "daemon/agent/telemetry/log_queue.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"

namespace rollcall::agent {

/// Logs the elections, hand-overs, removals and lost leases that member::GroupTrace picks.
[[nodiscard]] Subscription log_group_changes(runtime::MemberGroups& groups,
                                             const std::shared_ptr<LogQueue>& log);

}  // namespace rollcall::agent
