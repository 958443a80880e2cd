// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <string>
#include <vector>

#include "cli/cluster/cluster_options.hpp"
#include "cli/launcher/namespaces.hpp"
#include "cli/launcher/process.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

/// Runs the command for one node after the other; with several, each output has a heading.
terminal::Outcome<terminal::ExitCode> run_exec(const ClusterOptions& options,
                                               const std::vector<std::string>& command) {
  const auto nodes = open_cluster(options).nodes(options.nodes);
  if (!nodes) return std::unexpected(failure_of(nodes.error()));
  std::vector<std::string> failed;
  int status = 0;
  for (const launcher::NodeRecord& node : *nodes) {
    if (nodes->size() > 1) std::cout << "== " << node.name << '\n';
    const auto environment = launcher::command_environment(launcher::current_environment(), node,
                                                           launcher::own_program());
    std::cout.flush();
    const auto result =
        launcher::within(node.network, [&] { return launcher::run(command, environment); });
    if (!result) {
      return terminal::refused("cluster exec", result.error());
    }
    if (*result == 0) continue;
    status = *result;
    failed.push_back(node.name + " (exit status " + std::to_string(*result) + ")");
  }
  // The exit status of a single command is the command's own.
  if (nodes->size() == 1) return static_cast<terminal::ExitCode>(status);
  if (failed.empty()) return terminal::ExitCode::done;
  return std::unexpected(terminal::Failure{.what = "cluster exec",
                                           .why = "the command failed for " +
                                                  std::to_string(failed.size()) + " of " +
                                                  std::to_string(nodes->size()) + " nodes",
                                           .details = failed});
}

struct ExecFlags : ClusterOptions {
  std::vector<std::string> command;
};

terminal::Outcome<terminal::ExitCode> exec_here_or_there(const ExecFlags& flags,
                                                         const RemoteOptions& remote) {
  if (flags.command.empty()) {
    return terminal::bad_usage(
        "cluster exec", "no command was given",
        "put it after '--', as in 'rollcall cluster exec -- rollcall members'");
  }
  return here_or_there(
      remote, [&] { return run_exec(flags, flags.command); },
      [&] { return remote_exec(remote, flags.nodes, flags.command); });
}

}  // namespace

void add_cluster_exec_command(CLI::App& family, terminal::Invocation& invocation,
                              RemoteOptions& remote) {
  auto& exec = terminal::add_command(family, "exec", "Run a command once for each node");
  auto& options = on_run<ExecFlags>(
      exec, invocation,
      [&remote](const ExecFlags& given) { return exec_here_or_there(given, remote); },
      [&invocation](ExecFlags& given) { given.command = invocation.take_rest(); });
  add_nodes(exec, options);
  add_inventory_flag(exec, remote);
  add_directory(exec, options);
  exec.footer(
      "Put the command after '--'. It runs with ROLLCALL_HTTP and ROLLCALL_NODE set:\n"
      "  rollcall cluster exec -- rollcall members --state alive\n"
      "  rollcall cluster exec node2 -- sh -c 'echo $ROLLCALL_NODE'");
}

}  // namespace rollcall::cli
