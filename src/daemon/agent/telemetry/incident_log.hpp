// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "daemon/agent/telemetry/log_queue.hpp"
#include "protocol/member/log/incident.hpp"

namespace rollcall::agent {

/// Words an outage, an election, a missing voter, a detour or a pause for the agent's log.
LogLine incident_line(const member::Incident& incident);

}  // namespace rollcall::agent
