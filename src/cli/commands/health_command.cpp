// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <string>
#include <thread>

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

using Clock = std::chrono::steady_clock;

/// A health check asks often, and must end before the next one.
constexpr std::chrono::seconds answer_time_max{3};
constexpr std::chrono::milliseconds pause_between_tries{200};

struct HealthOptions {
  AgentOptions agent;
  std::string level = "alive";
  std::string wait = "0s";
};

terminal::Outcome<client::Answer<api::Ready>> ask_for_health(const HealthOptions& options) {
  client::Request<> request{.timeout = answer_time_max};
  if (options.level == "member") request.query.emplace_back("for", "membership");
  if (options.level == "serving" || options.level == "restart") {
    request.query.emplace_back("for", options.level);
  }
  return ask(options.agent, "health",
             options.level == "alive" ? api::get_health : api::get_readiness, request);
}

/// Another try may end otherwise: nothing answers yet, or it is not ready yet.
bool may_change(const terminal::Failure& failure) {
  return failure.code == terminal::ExitCode::no_agent ||
         failure.code == terminal::ExitCode::refused;
}

terminal::Outcome<terminal::ExitCode> run_health(const HealthOptions& options) {
  const auto wait = parse_duration(options.wait).value_or(Duration::zero());
  const auto deadline = Clock::now() + std::chrono::duration_cast<Clock::duration>(wait);
  for (;;) {
    const auto answer = ask_for_health(options);
    if (answer) return present_line(options.agent, answer, options.level);
    const auto now = Clock::now();
    if (now >= deadline || !may_change(answer.error())) return std::unexpected(answer.error());
    std::this_thread::sleep_for(std::min<Clock::duration>(pause_between_tries, deadline - now));
  }
}

}  // namespace

void add_health_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& health = terminal::add_command(
      program, "health", "Check that the agent answers, is in the cluster, or is ready");
  auto& options = on_run<HealthOptions>(health, invocation, run_health);
  health
      .add_option(
          "level", options.level,
          "alive: the agent answers. member: it is in the cluster. ready: the cluster also "
          "accepts writes, and all its voters were there since this agent started. serving: "
          "it accepts writes. restart: all voters work, so one member may be stopped")
      ->check(terminal::one_of({"alive", "member", "ready", "serving", "restart"}))
      ->type_name("alive|member|ready|serving|restart")
      ->capture_default_str();
  terminal::add_duration(health, "--wait", options.wait, "How long to wait for that state")
      ->capture_default_str();
  add_agent_flags(health, options.agent);
  health.footer(
      "It needs no token. The exit code is 0 if it is so, 1 if not, and 3 if no agent answers.\n"
      "  rollcall health ready --wait 1m");
}

}  // namespace rollcall::cli
