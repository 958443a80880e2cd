// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "cli/client/agent_client.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli::monitor {

/// Whether to go on after the summary.
enum class Until : std::uint8_t { summary, interrupted };

/// The same without a screen, for files, pipes and scripts: a summary, a line for each member in
/// trouble, and then one for each event as it comes.
///
/// Errors: what the agent said if it refuses to be asked. One that does not answer any more is
///         waited for.
terminal::Outcome<terminal::ExitCode> run_in_lines(const AgentOptions& agent, Until until);

}  // namespace rollcall::cli::monitor
