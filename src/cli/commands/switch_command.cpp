// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "base/text.hpp"
#include "cli/commands.hpp"
#include "cli/commands/settings_change.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

struct SwitchOptions {
  ChangeOptions terms;
  api::ProtocolChange change;
};

std::string check_time(const std::string& text) {
  if (text == "auto" || parse_duration(text).value_or(Duration::zero()) > Duration::zero()) {
    return "";
  }
  return "'" + text + "' is not a duration above 0s; write it as 500ms or 2s, or auto";
}

void print_protocol(const api::Protocol& protocol) {
  const bool is_enabled = protocol.suspicion == api::Suspicion::enabled;
  std::cout << to_text(protocol.detector) << ", suspicion "
            << (is_enabled ? "enabled (" + protocol.suspicion_time + ")" : "disabled") << ": "
            << version_text(protocol.stamp) << '\n';
}

terminal::Outcome<terminal::ExitCode> run_switch(const SwitchOptions& options) {
  const AgentOptions& agent = options.terms.agent;
  const auto request = change_request(options.terms, options.change);
  return present(agent, ask(agent, "switch", api::change_protocol, request), print_protocol);
}

}  // namespace

void add_switch_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(
      program, "switch", "Change the failure detector or suspicion of the running cluster");
  auto& options = on_run<SwitchOptions>(command, invocation, run_switch);
  command.add_option("detector", options.change.detector, "How failures are detected from now on")
      ->required()
      ->check(terminal::one_of({"pingack", "gossip", "ping", "swim", "heartbeat"}))
      ->type_name("pingack|gossip");
  command
      .add_option("--suspicion", options.change.suspicion,
                  "Whether a silent member is suspected first; default: unchanged")
      ->check(terminal::one_of({"enabled", "disabled"}))
      ->type_name("enabled|disabled");
  command
      .add_option("--suspicion-time", options.change.suspicion_time,
                  "How long a member may pause; default: unchanged")
      ->check(check_time)
      ->type_name("DURATION|auto");
  add_change_flags(command, options.terms);
}

}  // namespace rollcall::cli
