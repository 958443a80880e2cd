// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/cluster_options.hpp"

#include <cstdint>
#include <iostream>

#include "cli/cluster/cluster_probe.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {

void add_directory(CLI::App& command, ClusterOptions& options) {
  command
      .add_option("--dir", options.directory,
                  "The directory that holds the cluster; default: in the user's state directory")
      ->type_name("DIR")
      ->default_str(launcher::default_directory().string());
}

CLI::Option* add_nodes(CLI::App& command, ClusterOptions& options) {
  return command
      .add_option("nodes", options.nodes, "A name from 'cluster status', or a range: node2..node5")
      ->type_name("NODE");
}

void add_base_ports(CLI::App& command, launcher::Shape& shape, const char* port_help,
                    const char* http_help) {
  constexpr std::uint64_t port_max = 65'535;
  const auto add = [&command](const char* flag, auto& port, const char* help) {
    return command.add_option(flag, port, help)
        ->check(terminal::whole_number(1, port_max))
        ->type_name("PORT");
  };
  add("--base-port", shape.base_port, port_help)->default_str("7420");
  add("--base-http", shape.base_http, http_help)->default_str("7480");
}

launcher::LaunchedCluster open_cluster(const ClusterOptions& options, std::ostream& notices) {
  std::filesystem::path directory = options.directory;
  if (directory.empty()) directory = launcher::default_directory();
  return launcher::LaunchedCluster({.directory = std::filesystem::absolute(directory),
                                    .program = launcher::own_program(),
                                    .probe = probe_agent,
                                    .notice =
                                        [&notices](const std::string& line) {
                                          notices << printable(line) << '\n' << std::flush;
                                        },
                                    .set_faults = set_agent_faults});
}

terminal::Failure failure_of(const launcher::Problem& problem) {
  const bool usage = problem.kind == launcher::Problem::Kind::usage;
  return {.code = usage ? terminal::ExitCode::usage : terminal::ExitCode::refused,
          .what = problem.what,
          .why = problem.why,
          .todo = problem.todo,
          .details = problem.details};
}

terminal::Outcome<terminal::ExitCode> outcome_of(const launcher::Done& result) {
  if (!result) return std::unexpected(failure_of(result.error()));
  return terminal::ExitCode::done;
}

void add_node_command(CLI::App& family, terminal::Invocation& invocation,
                      const NodeCommand& command) {
  auto& added = terminal::add_command(family, command.name, command.summary);
  auto& options = on_run<ClusterOptions>(added, invocation,
                                         [action = command.action](const ClusterOptions& given) {
                                           launcher::LaunchedCluster cluster = open_cluster(given);
                                           return outcome_of(action(cluster, given.nodes));
                                         });
  add_nodes(added, options)->required();
  add_directory(added, options);
}

}  // namespace rollcall::cli
