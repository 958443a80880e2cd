// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

// What the agent and `config check` say about a member that stays on loopback for lack of a key.

#include <string>
#include <vector>

#include "daemon/agent/config/config.hpp"

namespace rollcall::agent {

/// Says that the member listens only on loopback although nobody asked for that; else empty.
std::string loopback_notice(const Config& config);

/// Appends the agent's command line with --insecure to a message that advises that flag. It is left
/// out if it has a handler, whose command may hold a secret.
std::string with_insecure_line(std::string message, const Config& config,
                               const std::vector<std::string>& arguments);

/// The variables that decide whether a member may leave loopback, and whether it needs to.
RawConfig loopback_variables(const Environment& environment);

/// What an agent finds only once it has opened its data directory, which may be in use now.
ConfigProblems problems_of_saved_peers(const Config& config);

}  // namespace rollcall::agent
