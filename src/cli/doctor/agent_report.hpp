// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/client/agent_client.hpp"
#include "cli/doctor/facts.hpp"

namespace rollcall::cli::doctor {

/// What an agent says, and where it keeps its data.
struct AgentReport {
  AgentFacts facts;
  std::string data_directory;
};

/// Asks the agent for its status and, through it, all members which others they can reach. This
/// takes a second or two, and up to outlook_time if a member does not answer.
///
/// Errors: as ask().
terminal::Outcome<AgentReport> ask_agent(const AgentOptions& options);

}  // namespace rollcall::cli::doctor
