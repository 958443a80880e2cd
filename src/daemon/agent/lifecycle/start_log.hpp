// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "daemon/agent/config/config.hpp"
#include "daemon/agent/telemetry/log.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::agent {

/// Logs that the agent has started, and warns of settings that are unsafe or cannot work.
void log_start(Log& log, const Agent& agent, const Config& config,
               const std::vector<std::string>& seeds);

/// Explains that ROLLCALL_HTTP has set the API's address, although it may only have been exported
/// to tell commands which agent to ask. Empty if the address is from elsewhere.
std::string surprise_of_http(const Config& config);

}  // namespace rollcall::agent
