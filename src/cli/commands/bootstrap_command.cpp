// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "base/phrases.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "client/lease_requests.hpp"
#include "io/system/background.hpp"
#include "terminal/command_setup.hpp"
#include "terminal/text.hpp"

namespace rollcall::cli {
namespace {

struct BootstrapOptions {
  AgentOptions agent;
  std::string timeout = "30s";
};

/// The command usually follows the agents' start at once.
void await_agent_start(const AgentOptions& agent) {
  constexpr std::chrono::seconds start_time{5};
  runtime::poll_until({}, start_time, [&] {
    const auto health = ask(agent, "bootstrap", api::get_health);
    return health || health.error().code != ExitCode::no_agent;
  });
}

Outcome<ExitCode> run_bootstrap(const BootstrapOptions& options) {
  await_agent_start(options.agent);
  const auto request = client::agreed_request({}, parse_duration(options.timeout).value());
  const auto answer = ask(options.agent, "bootstrap", api::bootstrap_cluster, request);
  return present(options.agent, answer, [](const api::Founded& founded) {
    std::cout << "founded the cluster, with " << counted(founded.voters.size(), "voter") << ": "
              << printable(joined(founded.voters)) << '\n';
  });
}

}  // namespace

void add_bootstrap_command(CLI::App& program, Invocation& invocation) {
  auto& bootstrap =
      add_command(program, "bootstrap",
                  "Found a new cluster: create the Raft log for the agents that wait for one");
  auto& options = on_run<BootstrapOptions>(bootstrap, invocation, run_bootstrap);
  add_duration(bootstrap, "--timeout", options.timeout, "How long to try, at most 1m")
      ->capture_default_str();
  add_agent_flags(bootstrap, options.agent);
}

}  // namespace rollcall::cli
