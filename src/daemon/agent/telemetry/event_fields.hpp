// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "daemon/agent/telemetry/log.hpp"
#include "rollcall/event.hpp"

/// How the agent's log shows an event of the cluster.
namespace rollcall::agent {

LogLevel log_level_of(const Event& event);
LogFields log_fields_of(const Event& event);

}  // namespace rollcall::agent
