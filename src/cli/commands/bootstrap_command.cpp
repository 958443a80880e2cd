// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <thread>

#include "base/phrases.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "client/lease_requests.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

struct BootstrapOptions {
  AgentOptions agent;
  std::string timeout = "30s";
};

std::string check_founding_time(const std::string& text) {
  const Duration time = parse_duration(text).value_or(Duration::zero());
  if (time >= std::chrono::milliseconds(100) && time <= std::chrono::minutes(1)) return "";
  return "found '" + text + "'; allowed: 100ms to 1m";
}

/// The command usually follows the agents' start at once.
void await_agent_start(const AgentOptions& agent) {
  constexpr std::chrono::seconds start_time{5};
  const auto deadline = std::chrono::steady_clock::now() + start_time;
  while (std::chrono::steady_clock::now() < deadline) {
    const auto health = ask(agent, "bootstrap", api::get_health);
    if (health || health.error().code != terminal::ExitCode::no_agent) return;
    std::this_thread::sleep_for(retry_pause_min);
  }
}

terminal::Outcome<terminal::ExitCode> run_bootstrap(const BootstrapOptions& options) {
  await_agent_start(options.agent);
  const auto request = client::agreed_request({}, parse_duration(options.timeout).value());
  const auto answer = ask(options.agent, "bootstrap", api::bootstrap_cluster, request);
  return present(options.agent, answer, [](const api::Founded& founded) {
    std::cout << "founded the cluster, with " << counted(founded.voters.size(), "voter") << ": "
              << printable(joined(founded.voters)) << '\n';
  });
}

}  // namespace

void add_bootstrap_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& bootstrap = terminal::add_command(
      program, "bootstrap",
      "Found a new cluster: create the Raft log for the agents that wait for one");
  auto& options = on_run<BootstrapOptions>(bootstrap, invocation, run_bootstrap);
  terminal::add_duration(bootstrap, "--timeout", options.timeout, "How long to try, at most 1m")
      ->check(check_founding_time)
      ->capture_default_str();
  add_agent_flags(bootstrap, options.agent);
}

}  // namespace rollcall::cli
