// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "agent/telemetry/log_queue.hpp"
#include "member/log/incident.hpp"

namespace rollcall::agent {

/// Words an outage, an election, a missing voter, a detour or a pause for the agent's log.
LogLine incident_line(const member::Incident& incident);

}  // namespace rollcall::agent
