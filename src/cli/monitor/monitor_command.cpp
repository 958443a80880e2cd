// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/monitor/line_monitor.hpp"
#include "cli/monitor/screen_monitor.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/full_screen.hpp"

namespace rollcall::cli {
namespace {

struct MonitorOptions {
  AgentOptions agent;
  bool is_plain = false;
  bool is_once = false;
};

terminal::Outcome<terminal::ExitCode> run_monitor(const MonitorOptions& options) {
  if (options.agent.json) {
    return terminal::bad_usage("monitor", "it has no --json",
                               "use 'rollcall members --json' or 'rollcall events --json'");
  }
  // A wrong address or token is told like by every other command, not on a screen that waits.
  const auto status = ask(options.agent, "monitor", api::get_status);
  if (!status) return std::unexpected(status.error());
  if (options.is_once) return monitor::run_in_lines(options.agent, monitor::Until::summary);
  const bool has_screen = !options.is_plain && terminal::FullScreen::is_possible();
  return has_screen ? monitor::run_on_screen(options.agent)
                    : monitor::run_in_lines(options.agent, monitor::Until::interrupted);
}

}  // namespace

void add_monitor_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(program, "monitor", "Show the live cluster, full-screen");
  auto& options = on_run<MonitorOptions>(command, invocation, run_monitor);
  command.add_flag("--plain", options.is_plain,
                   "Print lines instead, as is done when the output is not a terminal");
  command.add_flag("--once", options.is_once, "Print a summary and exit");
  add_agent_flags(command, options.agent);
  command.get_option("--json")->group("");  // not listed: it is refused, with what to use instead
}

}  // namespace rollcall::cli
