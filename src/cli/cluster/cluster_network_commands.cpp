// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <vector>

#include "cli/cluster/cluster_options.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

using launcher::LaunchedCluster;

void add_partition(CLI::App& family, terminal::Invocation& invocation) {
  auto& partition =
      terminal::add_command(family, "partition", "Partition the network into groups of nodes");
  auto& options = on_run<ClusterOptions>(partition, invocation, [](const ClusterOptions& given) {
    return outcome_of(open_cluster(given).partition(given.nodes));
  });
  partition
      .add_option("groups", options.nodes,
                  "One or more groups; nodes reach only their own group, and nodes not named form "
                  "one more group")
      ->required()
      ->type_name("GROUP");
  add_directory(partition, options);
  partition.footer(
      "Write a group as node1,node2 or node1..node3. Give several as separate words,\n"
      "or as one quoted word:\n"
      "  rollcall cluster partition node1..node3\n"
      "  rollcall cluster partition node1,node2 node3..node5\n"
      "  rollcall cluster partition 'node1,node2|node3..node5'");
}

struct CutFlags {
  ClusterOptions cluster;
  std::string from;
  std::string to;
  bool both_ways = false;
};

void add_cut(CLI::App& family, terminal::Invocation& invocation) {
  auto& cut =
      terminal::add_command(family, "cut", "Drop everything that one node sends to another");
  auto& flags = on_run<CutFlags>(cut, invocation, [](const CutFlags& given) {
    const auto ways = given.both_ways ? launcher::Ways::both : launcher::Ways::one;
    return outcome_of(open_cluster(given.cluster).cut({given.from}, {given.to}, ways));
  });
  cut.add_option("from", flags.from, "The sender: a node, or several written as a group")
      ->required()
      ->type_name("FROM");
  cut.add_option("to", flags.to, "The receiver, written likewise")->required()->type_name("TO");
  cut.add_flag("--both-ways", flags.both_ways, "Drop traffic in the other direction too");
  add_directory(cut, flags.cluster);
}

struct LossFlags {
  ClusterOptions cluster;
  std::string share;
  /// Empty: what comes in; of no loss, both.
  std::string direction;
};

terminal::Outcome<terminal::ExitCode> run_loss(const LossFlags& flags) {
  const unsigned thousandths = launcher::parse_share(flags.share).value_or(0);
  const auto usual = thousandths == 0 ? launcher::Direction::both : launcher::Direction::in;
  const launcher::LossRequest request{
      .thousandths = thousandths,
      .direction = launcher::parse_direction(flags.direction).value_or(usual)};
  return outcome_of(open_cluster(flags.cluster).lose(flags.cluster.nodes, request));
}

std::string check_share(const std::string& text) {
  return launcher::parse_share(text) ? "" : "'" + text + "' is not a share such as 20% or 0.2";
}

void add_loss(CLI::App& family, terminal::Invocation& invocation) {
  auto& loss = terminal::add_command(family, "loss", "Drop packets at random");
  auto& flags = on_run<LossFlags>(loss, invocation, run_loss);
  loss.add_option("share", flags.share,
                  "The share of packets to drop, such as 20% or 0.2; 0 ends the loss")
      ->required()
      ->check(check_share)
      ->type_name("SHARE");
  add_nodes(loss, flags.cluster)->description("The nodes affected; default: all");
  loss.add_option("--direction", flags.direction,
                  "Drop packets that the nodes receive (in), send (out), or both")
      ->check(terminal::one_of({"in", "out", "both"}))
      ->type_name("in|out|both")
      ->default_str("in");
  add_directory(loss, flags.cluster);
}

void add_heal(CLI::App& family, terminal::Invocation& invocation) {
  auto& heal = terminal::add_command(family, "heal", "End all network faults");
  auto& options = on_run<ClusterOptions>(heal, invocation, [](const ClusterOptions& given) {
    return outcome_of(open_cluster(given).heal());
  });
  add_directory(heal, options);
}

}  // namespace

void add_cluster_network_commands(CLI::App& family, terminal::Invocation& invocation) {
  add_partition(family, invocation);
  add_cut(family, invocation);
  add_loss(family, invocation);
  add_node_command(family, invocation,
                   {"link-down", "Unplug nodes from the network, as if their machines had died",
                    [](LaunchedCluster& cluster, const launcher::Names& names) {
                      return cluster.set_links(names, launcher::Link::down);
                    }});
  add_node_command(
      family, invocation,
      {"link-up", "Plug nodes back in", [](LaunchedCluster& cluster, const launcher::Names& names) {
         return cluster.set_links(names, launcher::Link::up);
       }});
  add_heal(family, invocation);
}

}  // namespace rollcall::cli
