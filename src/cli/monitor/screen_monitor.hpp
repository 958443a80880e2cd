// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/client/agent_client.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli::monitor {

/// Shows the cluster full-screen until the user quits.
///
/// Errors: what the agent said if it refuses to be asked. One that does not answer is waited for.
terminal::Outcome<terminal::ExitCode> run_on_screen(const AgentOptions& agent);

}  // namespace rollcall::cli::monitor
