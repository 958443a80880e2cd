// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <fstream>
#include <iostream>
#include <thread>

#include <nlohmann/json.hpp>
#include <sys/wait.h>
#include <unistd.h>

#include "base/text.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/cluster/cluster_options.hpp"
#include "cli/commands.hpp"
#include "cli/launcher/system.hpp"
#include "cli/report/figures.hpp"
#include "cli/report/output.hpp"
#include "cli/report/recorder.hpp"
#include "system/os/spawn.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

/// report: a running cluster, measured.
namespace rollcall::cli::report {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds duration_min{3'000};
constexpr milliseconds duration_max{3'600'000};

struct Options {
  AgentOptions agent;
  ClusterOptions cluster;
  std::string duration = "60s";
  std::string victim;
  std::string page;
  /// What makes the victim crash; empty: it is one of the cluster's that `rollcall cluster` runs.
  std::vector<std::string> command;
};

// --- The crash -------------------------------------------------------------------------------

/// Runs the command until it ends or there is nothing more to wait for. What it prints goes to
/// stderr, where it does not disturb the report.
terminal::Outcome<void> run_command(const std::vector<std::string>& command,
                                    const std::function<bool()>& is_over) {
  const auto child = os::spawn({.arguments = command, .output = STDERR_FILENO});
  if (!child) {
    return terminal::refused(
        "report", "'" + command.front() + "' cannot be run: " + launcher::error_text(child.error()),
        "name a command that ends the process of --crash");
  }
  int status = 0;
  while (waitpid(*child, &status, WNOHANG) == 0) {
    if (is_over()) {
      ::kill(*child, SIGKILL);
      os::wait_for_exit(*child);
      return {};
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return {};
  const std::string how = WIFEXITED(status) ? "code " + std::to_string(WEXITSTATUS(status))
                                            : "signal " + std::to_string(WTERMSIG(status));
  return terminal::refused("report", "'" + command.front() + "' ended with " + how,
                           "it must end the process of --crash, and then succeed");
}

/// A cluster of `rollcall cluster`, which says on stderr what it does.
launcher::LaunchedCluster own_cluster(const Options& options) {
  return open_cluster(options.cluster, std::cerr);
}

Kill kill_of(const Options& options) {
  if (!options.command.empty()) {
    return [&options](const std::function<bool()>& is_over) {
      return run_command(options.command, is_over);
    };
  }
  return [&options](const std::function<bool()>&) -> terminal::Outcome<void> {
    const auto killed = own_cluster(options).kill({options.victim}, SIGKILL);
    if (!killed) return std::unexpected(failure_of(killed.error()));
    return {};
  };
}

/// So that a typing error shows before the measurement, not after a third of it.
terminal::Outcome<void> check_victim(const Options& options) {
  if (options.victim.empty()) {
    if (options.command.empty()) return {};
    return terminal::bad_usage("report", "a command behind '--' needs --crash MEMBER",
                               "name the member that it crashes");
  }
  const auto self = ask(options.agent, "report", api::get_self);
  if (!self) return std::unexpected(self.error());
  if (self->name == options.victim) {
    return terminal::bad_usage("report",
                               "--crash: '" + options.victim + "' is the agent that is asked",
                               "ask another with --http HOST:PORT, or crash another");
  }
  const auto victim = ask(options.agent, "report", api::get_member, {.path = {options.victim}});
  if (!victim) return std::unexpected(victim.error());
  if (!options.command.empty()) return {};
  if (const auto nodes = own_cluster(options).nodes({options.victim}); !nodes) {
    return terminal::bad_usage(
        "report", "--crash: '" + options.victim + "' was not started by 'rollcall cluster up'",
        "say how to kill it: rollcall report --crash " + options.victim + " -- ssh " +
            options.victim + " systemctl kill -s KILL rollcall");
  }
  return {};
}

// --- The report ------------------------------------------------------------------------------

/// Called before the measurement too, with an empty text: a wrong path shows at once, and not after
/// an hour.
terminal::Outcome<void> write_page(const std::string& path, const std::string& text) {
  std::ofstream file(path);
  file << text << std::flush;
  if (path.empty() || file) return {};
  return terminal::refused("report", "--page: '" + path + "' cannot be written",
                           "name a file in a directory where you may write");
}

terminal::Outcome<milliseconds> read_duration(const std::string& text) {
  const auto duration = parse_duration(text);
  if (duration && *duration >= duration_min && *duration <= duration_max) {
    return std::chrono::duration_cast<milliseconds>(*duration);
  }
  return terminal::bad_usage("report", "--duration: found '" + text + "'; allowed: 3s to 1h",
                             "write it as 30s or 5m");
}

terminal::Outcome<terminal::ExitCode> run(const Options& options) {
  const auto duration = read_duration(options.duration);
  if (!duration) return std::unexpected(duration.error());
  if (const auto checked = check_victim(options); !checked) {
    return std::unexpected(checked.error());
  }
  if (const auto written = write_page(options.page, ""); !written) {
    return std::unexpected(written.error());
  }
  if (isatty(STDERR_FILENO) == 1) {
    std::cerr << "Measuring for " << options.duration << " …\n";
  }
  const bool is_own = !options.victim.empty() && options.command.empty();
  const auto recording = record(
      options.agent, {.duration = *duration, .victim = options.victim, .kill = kill_of(options)});
  if (is_own) {
    const auto started = own_cluster(options).start({options.victim}, std::chrono::seconds(30));
    if (!started) std::cerr << to_text(failure_of(started.error())) << '\n';
  }
  if (!recording) return std::unexpected(recording.error());
  const Figures figures = figures_of(*recording);
  if (options.agent.json) {
    terminal::print_json(figures_json(figures));
  } else {
    std::cout << figures_text(figures, terminal::stdout_colours());
  }
  if (const auto written = write_page(options.page, figures_page(figures)); !written) {
    return std::unexpected(written.error());
  }
  const bool is_noticed = !figures.crash || figures.crash->unaware.empty();
  return is_noticed ? terminal::ExitCode::done : terminal::ExitCode::refused;
}

}  // namespace
}  // namespace rollcall::cli::report

namespace rollcall::cli {

void add_report_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(
      program, "report", "Measure the cluster: detection of a crash, false alarms, bytes, CPU");
  auto& options = on_run<report::Options>(
      command, invocation, report::run,
      [&invocation](report::Options& given) { given.command = invocation.take_rest(); });
  command.add_option("--duration", options.duration, "How long to measure, 3s to 1h")
      ->type_name("DURATION")
      ->capture_default_str();
  command
      .add_option("--crash", options.victim, "Crash this member and measure how fast others notice")
      ->check(terminal::check_name)
      ->type_name("MEMBER");
  command.add_option("--page", options.page, "Also write an HTML page with plots")
      ->type_name("FILE");
  add_directory(command, options.cluster);
  add_agent_flags(command, options.agent);
  command.get_option("--json")->description("Print the figures as JSON");
  command.footer(
      "A member of 'rollcall cluster up' is killed and started again. For any other, put the\n"
      "command that kills its process behind '--':\n"
      "  rollcall report --crash db3 -- ssh db3 systemctl kill -s KILL rollcall\n"
      "Exit code: 1 if a member did not notice the crash.");
}

}  // namespace rollcall::cli
