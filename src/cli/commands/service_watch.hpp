// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/client/agent_client.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// "10.0.0.1:80", with IPv6 in brackets, and no port where there is none.
std::string endpoint_text(const api::Instance& instance);

/// Prints what has come, gone or changed among the instances of a service, until the reader of
/// stdout has gone; with --json each list as the agent sends it. `target` is the path of the
/// stream.
terminal::Outcome<terminal::ExitCode> watch_service(const AgentOptions& agent,
                                                    const std::string& target);

}  // namespace rollcall::cli
