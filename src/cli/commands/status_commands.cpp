// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/output/properties.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

/// A command that shows one object of the agent as it is.
template <class T>
void add_reading(CLI::App& command, terminal::Invocation& invocation,
                 const api::Operation<T>& operation) {
  auto& options =
      on_run<AgentOptions>(command, invocation, [&command, operation](const AgentOptions& agent) {
        return present_properties(agent, ask(agent, command.get_name(), operation));
      });
  add_agent_flags(command, options);
}

}  // namespace

void add_status_commands(CLI::App& program, terminal::Invocation& invocation) {
  add_reading(terminal::add_command(program, "status", "Show how the agent itself is doing"),
              invocation, api::get_status);
  add_reading(terminal::add_command(program, "protocol",
                                    "Show the failure detector and suspicion settings in use"),
              invocation, api::get_protocol);
}

}  // namespace rollcall::cli
