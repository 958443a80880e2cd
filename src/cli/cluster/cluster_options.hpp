// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <iostream>
#include <string>
#include <vector>

#include "cli/cluster/remote/remote_commands.hpp"
#include "cli/commands.hpp"
#include "cli/launcher/cluster.hpp"
#include "system/terminal/failure.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

/// What the commands of the family `rollcall cluster` have in common.
namespace rollcall::cli {

struct ClusterOptions {
  std::string directory = {};
  std::vector<std::string> nodes = {};
  bool json = false;
};

void add_directory(CLI::App& command, ClusterOptions& options);
CLI::Option* add_nodes(CLI::App& command, ClusterOptions& options);
/// --base-port and --base-http.
void add_base_ports(CLI::App& command, launcher::Shape& shape, const char* port_help,
                    const char* http_help);

/// What it does is told on `notices`.
launcher::LaunchedCluster open_cluster(const ClusterOptions& options,
                                       std::ostream& notices = std::cout);

terminal::Failure failure_of(const launcher::Problem& problem);
terminal::Outcome<terminal::ExitCode> outcome_of(const launcher::Done& result);

/// A command that does one thing to some nodes.
struct NodeCommand {
  std::string name;
  std::string summary;
  std::function<launcher::Done(launcher::LaunchedCluster&, const launcher::Names&)> action;
};
void add_node_command(CLI::App& family, terminal::Invocation& invocation,
                      const NodeCommand& command);

/// Does one thing on this machine, or another on those of an inventory.
template <class Here, class There>
terminal::Outcome<terminal::ExitCode> here_or_there(const RemoteOptions& remote, const Here& here,
                                                    const There& there) {
  const auto is_there = is_remote(remote);
  if (!is_there) return std::unexpected(is_there.error());
  return *is_there ? there() : here();
}

/// exec.
void add_cluster_exec_command(CLI::App& family, terminal::Invocation& invocation,
                              RemoteOptions& remote);
/// partition, cut, loss, link-down, link-up and heal.
void add_cluster_network_commands(CLI::App& family, terminal::Invocation& invocation);
/// run-scenario.
void add_cluster_scenario_command(CLI::App& family, terminal::Invocation& invocation);

}  // namespace rollcall::cli
