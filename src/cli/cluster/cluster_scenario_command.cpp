// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>

#include "base/text.hpp"
#include "cli/cluster/cluster_options.hpp"
#include "cli/cluster/cluster_scenario_run.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/document_failure.hpp"

namespace rollcall::cli {
namespace {

struct ScenarioFlags {
  ClusterOptions cluster;
  std::string file;
  launcher::Shape shape;
  std::string driver;
  bool keep = false;
};

terminal::Outcome<terminal::ExitCode> run_scenario(const ScenarioFlags& flags) {
  auto scenario = read_cluster_scenario(flags.file);
  if (!scenario) {
    return std::unexpected(
        terminal::failure_of(scenario.error(), flags.file, "cluster run-scenario"));
  }
  if (const auto driver = launcher::parse_driver(flags.driver)) scenario->driver = *driver;

  launcher::LaunchedCluster cluster = open_cluster(flags.cluster);
  if (const auto status = cluster.status(); status && !status->nodes.empty()) {
    return terminal::refused("cluster run-scenario", "there is a cluster in this directory already",
                             "end it with 'rollcall cluster down', or give --dir");
  }
  if (cluster.nodes_with_data() > 0) {
    return terminal::refused(
        "cluster run-scenario",
        "an earlier cluster left data here, but a scenario needs an empty directory",
        "remove it with 'rollcall cluster down --purge', or give --dir");
  }
  std::cout << printable(scenario->name + ": " + scenario->summary) << std::endl;
  auto outcome = run_steps(cluster, *scenario, flags.shape);
  if (!flags.keep) {
    const auto down = cluster.down({.files = outcome ? launcher::DownOptions::Files::remove
                                                     : launcher::DownOptions::Files::keep});
    if (outcome && !down) return std::unexpected(cli::failure_of(down.error()));
  }
  if (outcome) std::cout << "holds" << std::endl;
  return outcome;
}

}  // namespace

void add_cluster_scenario_command(CLI::App& family, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(
      family, "run-scenario",
      "Run a scenario file on a cluster of its own, and check its expectations");
  auto& flags = on_run<ScenarioFlags>(command, invocation, run_scenario);
  flags.shape.name_prefix = launcher::name_prefix_default;  // as scenario files name them
  command.add_option("file", flags.file, "The scenario; examples are in deploy/scenarios")
      ->required()
      ->type_name("FILE");
  command
      .add_option("--driver", flags.driver, "Use this driver instead of the file's: local or netns")
      ->check(terminal::one_of({"local", "netns"}))
      ->type_name("local|netns");
  add_base_ports(command, flags.shape, "Port of node1", "HTTP port of node1");
  command.add_flag("--keep", flags.keep, "Leave the cluster running at the end");
  add_directory(command, flags.cluster);
}

}  // namespace rollcall::cli
