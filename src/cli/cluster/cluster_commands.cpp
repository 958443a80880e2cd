// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <chrono>
#include <iostream>
#include <memory>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/cluster/cluster_options.hpp"
#include "cli/commands.hpp"
#include "cli/launcher/cluster.hpp"
#include "cli/output/config_failure.hpp"
#include "protocol/seal/key_ring.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

using launcher::LaunchedCluster;

terminal::Outcome<std::chrono::milliseconds> parse_patience(const std::string& text) {
  const auto duration = parse_duration(text);
  if (!duration || *duration <= Duration::zero()) {
    return terminal::bad_usage("cluster", "--timeout: '" + text + "' is not a positive duration",
                               "write it as 500ms, 30s or 2m");
  }
  return std::chrono::duration_cast<std::chrono::milliseconds>(*duration);
}

// --- up and down ---------------------------------------------------------------------------------

struct UpFlags {
  bool encrypt = false;
  ClusterOptions cluster;
  launcher::UpOptions up;
  std::string timeout = "30s";
};

terminal::Outcome<terminal::ExitCode> run_up(UpFlags& flags, const std::string& driver) {
  if (flags.up.extra) {
    // Flags for agents that no agent takes would be kept, and refused at every start.
    const auto config =
        config_of_flags(*flags.up.extra, "cluster up",
                        "'rollcall agent --help' lists the flags allowed after '--'");
    if (!config) return std::unexpected(config.error());
    flags.up.has_tls = !config->settings.http_cert_file.empty();
  }
  const auto patience = parse_patience(flags.timeout);
  if (!patience) return std::unexpected(patience.error());
  flags.up.patience = *patience;
  flags.up.driver = launcher::parse_driver(driver);
  if (flags.encrypt) flags.up.key = seal::new_key();
  return outcome_of(open_cluster(flags.cluster).up(flags.up));
}

/// Flags that only agents on this machine can have.
terminal::Outcome<terminal::ExitCode> run_remote_up(const RemoteOptions& remote, const CLI::App& up,
                                                    const UpFlags& flags) {
  for (const std::string name : {"--nodes", "--name-prefix", "--base-port", "--base-http",
                                 "--allow-faults", "--encrypt", "--dir"}) {
    if (up.count(name) == 0 && !flags.up.extra) continue;
    return terminal::bad_usage(
        "cluster up",
        (flags.up.extra ? "flags behind '--'" : name) + " cannot be used with --inventory",
        "the inventory lists the hosts, and under 'settings' those of their agents");
  }
  const auto patience = parse_patience(up.count("--timeout") == 0 ? "60s" : flags.timeout);
  if (!patience) return std::unexpected(patience.error());
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(*patience);
  return with_cluster(remote, [&](RemoteCluster& cluster) { return cluster.up(seconds); });
}

void add_up(CLI::App& family, terminal::Invocation& invocation, RemoteOptions& remote) {
  auto& up = terminal::add_command(family, "up",
                                   "Start agents until the cluster has the number asked for");
  const auto run = [&remote, &up](UpFlags& given) {
    return here_or_there(
        remote, [&] { return run_up(given, remote.driver); },
        [&] { return run_remote_up(remote, up, given); });
  };
  const auto take_extra = [&invocation](UpFlags& given) {
    if (invocation.has_rest) given.up.extra = invocation.take_rest();
  };
  auto& flags = on_run<UpFlags>(up, invocation, run, take_extra);
  launcher::Shape& shape = flags.up.shape;
  up.add_option("--nodes", shape.nodes,
                "How many nodes; default: as many as there are, or 3 in a new cluster")
      ->check(terminal::whole_number(1, launcher::nodes_max))
      ->type_name("N");
  up.add_option("--name-prefix", shape.name_prefix,
                "What each node's name begins with, before its number")
      ->type_name("TEXT")
      ->default_str(std::string(launcher::name_prefix_default));
  up.add_option("--driver", remote.driver,
                "Run the agents as plain processes (local), each in its own network namespace "
                "(netns), or on "
                "other machines (ssh)")
      ->check(terminal::one_of({"local", "netns", "ssh"}))
      ->type_name("local|netns|ssh")
      ->default_str("local");
  add_base_ports(up, shape,
                 "Port of node1; with the local driver node2 gets the next one, and so on",
                 "HTTP port of node1; the others follow in the same way");
  up.add_flag("--allow-faults", flags.up.allow_faults,
              "Allow network faults (partition, cut, loss) with the local driver");
  up.add_flag("--encrypt", flags.encrypt,
              "Encrypt and authenticate the agents' traffic with a new key");
  up.add_option("--timeout", flags.timeout, "How long to wait until every agent sees all others")
      ->type_name("DURATION")
      ->capture_default_str();
  add_inventory_flag(up, remote);
  add_directory(up, flags.cluster);
  up.footer("Flags after '--' are passed to every agent: rollcall cluster up -- --log-level debug");
}

struct DownFlags {
  ClusterOptions cluster;
  std::string timeout = "10s";
  bool remove_files = false;
};

terminal::Outcome<terminal::ExitCode> run_down(const DownFlags& flags,
                                               const RemoteOptions& remote) {
  using Files = launcher::DownOptions::Files;
  const Files files = flags.remove_files ? Files::remove : Files::keep;
  const auto here = [&]() -> terminal::Outcome<terminal::ExitCode> {
    const auto patience = parse_patience(flags.timeout);
    if (!patience) return std::unexpected(patience.error());
    return outcome_of(open_cluster(flags.cluster).down({.patience = *patience, .files = files}));
  };
  const auto there = [files](RemoteCluster& cluster) { return cluster.down(files); };
  return here_or_there(remote, here, [&] { return with_cluster(remote, there); });
}

void add_down(CLI::App& family, terminal::Invocation& invocation, RemoteOptions& remote) {
  auto& down =
      terminal::add_command(family, "down", "Have all agents leave, and kill those that do not");
  auto& flags = on_run<DownFlags>(
      down, invocation, [&remote](const DownFlags& given) { return run_down(given, remote); });
  down.add_flag("--purge", flags.remove_files, "Remove the agents' logs and data too");
  down.add_option("--timeout", flags.timeout,
                  "How long agents may take to leave before they are killed")
      ->type_name("DURATION")
      ->capture_default_str();
  add_directory(down, flags.cluster);
  add_inventory_flag(down, remote);
}

// --- status --------------------------------------------------------------------------------------

void print_status(const launcher::ClusterStatus& list) {
  terminal::Table table({{"NODE"},
                         {"PID", terminal::Align::right},
                         {"PROCESS"},
                         {"PHASE"},
                         {"ADDRESS"},
                         {"HTTP"},
                         {"ALIVE", terminal::Align::right},
                         {"MEMBERS", terminal::Align::right}});
  for (const launcher::NodeStatus& status : list.nodes) {
    const bool gone = status.process == launcher::ProcessState::gone;
    const bool running = status.process == launcher::ProcessState::running;
    const terminal::Paint there = running ? terminal::Paint::green : terminal::Paint::yellow;
    const terminal::Paint paint = gone ? terminal::Paint::red : there;
    table.add({status.node.name, gone ? "-" : std::to_string(status.node.process.pid),
               terminal::Cell(std::string(to_text(status.process)), paint),
               status.view ? status.view->phase : "-", status.node.bind, status.node.api(),
               status.view ? std::to_string(status.view->alive.size()) : "-",
               status.view ? std::to_string(status.view->members) : "-"});
  }
  std::cout << table.text(terminal::stdout_colours());
  for (const std::string& line : launcher::describe(list.faults)) std::cout << line << '\n';
}

terminal::Json node_json(const launcher::NodeStatus& status) {
  const bool gone = status.process == launcher::ProcessState::gone;
  terminal::Json json{
      {"node", status.node.name},
      {"pid", gone ? terminal::Json() : terminal::Json(status.node.process.pid)},
      {"process", to_text(status.process)},
      {"phase", status.view ? terminal::Json(status.view->phase) : terminal::Json()},
      {"address", status.node.bind},
      {"http", status.node.api()},
      {"network",
       status.node.network.empty() ? terminal::Json() : terminal::Json(status.node.network)}};
  json["alive"] = status.view ? terminal::Json(status.view->alive) : terminal::Json();
  json["members"] = status.view ? terminal::Json(status.view->members) : terminal::Json();
  return json;
}

terminal::Outcome<terminal::ExitCode> run_status(const ClusterOptions& options) {
  const auto list = open_cluster(options).status();
  if (!list) return std::unexpected(failure_of(list.error()));
  if (!options.json) {
    print_status(*list);
    return terminal::ExitCode::done;
  }
  terminal::Json nodes = terminal::Json::array();
  for (const launcher::NodeStatus& node : list->nodes) nodes.push_back(node_json(node));
  terminal::print_json({{"driver", launcher::to_text(list->driver)},
                        {"nodes", nodes},
                        {"faults", launcher::json_of(list->faults)}});
  return terminal::ExitCode::done;
}

void add_status(CLI::App& family, terminal::Invocation& invocation, RemoteOptions& remote) {
  auto& status = terminal::add_command(family, "status",
                                       "Show each node, its process and the members that it sees");
  auto& options =
      on_run<ClusterOptions>(status, invocation, [&remote](const ClusterOptions& given) {
        return here_or_there(
            remote, [&] { return run_status(given); },
            [&] {
              return remote_status(remote, given.json ? StatusForm::json : StatusForm::table);
            });
      });
  add_inventory_flag(status, remote);
  add_directory(status, options);
  status.add_flag("--json", options.json, "Print as JSON");
}

// --- one node or several -------------------------------------------------------------------------

struct KillFlags : ClusterOptions {
  std::string signal = "KILL";
};

terminal::Outcome<terminal::ExitCode> run_kill(const KillFlags& flags) {
  const auto number = launcher::parse_signal(flags.signal);
  if (!number) {
    return terminal::bad_usage("cluster kill", "--signal: '" + flags.signal + "' is not a signal",
                               "write it as TERM, SIGTERM or 15");
  }
  return outcome_of(open_cluster(flags).kill(flags.nodes, *number));
}

void add_kill(CLI::App& family, terminal::Invocation& invocation) {
  auto& kill = terminal::add_command(family, "kill", "Send a signal to nodes, by default SIGKILL");
  auto& options = on_run<KillFlags>(kill, invocation, run_kill);
  add_nodes(kill, options)->required();
  kill.add_option("--signal", options.signal, "The signal, by name or number")
      ->type_name("SIGNAL")
      ->capture_default_str();
  add_directory(kill, options);
}

}  // namespace

void add_cluster_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& family = terminal::add_command(
      program, "cluster", "Run a whole cluster on this machine, or on others over ssh");
  family.require_subcommand(1);
  const auto remote = std::make_shared<RemoteOptions>();  // kept by the callback below
  add_inventory_flag(family, *remote);
  family.add_option("--driver", remote->driver, "ssh, with --inventory")
      ->check(terminal::one_of({"local", "netns", "ssh"}))
      ->type_name("ssh");
  add_up(family, invocation, *remote);
  add_down(family, invocation, *remote);
  add_status(family, invocation, *remote);
  add_remote_commands(family, invocation, *remote);
  add_kill(family, invocation);
  add_node_command(
      family, invocation,
      {"pause", "Freeze nodes (SIGSTOP)",
       [](LaunchedCluster& cluster, const auto& names) { return cluster.pause(names); }});
  add_node_command(
      family, invocation,
      {"resume", "Resume paused nodes (SIGCONT)",
       [](LaunchedCluster& cluster, const auto& names) { return cluster.resume(names); }});
  add_node_command(family, invocation,
                   {"start", "Start nodes that are not running",
                    [](LaunchedCluster& cluster, const auto& names) {
                      return cluster.start(names, launcher::UpOptions{}.patience);
                    }});
  add_cluster_network_commands(family, invocation);
  add_cluster_scenario_command(family, invocation);
  add_cluster_exec_command(family, invocation, *remote);
  // Nothing is done to this machine's agents that was meant for others.
  family.callback([remote, &family, &invocation] {
    const std::string name = family.get_subcommands().front()->get_name();
    constexpr std::array both = {"up", "down", "status", "setup", "upgrade", "exec"};
    const bool is_for_both = std::ranges::find(both, name) != both.end();
    if (is_for_both || (remote->inventory.empty() && remote->driver != "ssh")) return;
    invocation.action = [name]() -> terminal::Outcome<terminal::ExitCode> {
      return terminal::bad_usage(
          "cluster " + name, "this cannot be done over ssh",
          "with --inventory there are up, down, status, setup, upgrade and exec");
    };
  });
}

}  // namespace rollcall::cli
