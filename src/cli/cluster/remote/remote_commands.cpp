// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/remote_commands.hpp"

#include <functional>
#include <iostream>
#include <mutex>
#include <optional>
#include <utility>
#include <variant>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "cli/cluster/cluster_options.hpp"
#include "cli/cluster/remote/program_variants.hpp"
#include "cli/cluster/remote/side_by_side.hpp"
#include "cli/launcher/process.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/document_failure.hpp"
#include "system/terminal/json.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

using Names = RemoteCluster::Names;

// --- status --------------------------------------------------------------------------------------

/// What systemd has of the agent, in a word.
std::string service_of(const SeenHost& host) {
  if (!host.facts) return "unreachable";
  if (host.facts->is_active) return "active";
  return host.facts->config.empty() ? "not set up" : "stopped";
}

std::string note_of(const SeenHost& host) {
  if (!host.facts) return host.facts.error();
  if (host.facts->is_active && host.facts->phase.empty()) return "the agent does not answer";
  return host.facts->trouble;
}

void print_status(const SeenHosts& hosts) {
  terminal::Table table(
      {{"HOST"}, {"SERVICE"}, {"VERSION"}, {"PHASE"}, {"ALIVE", terminal::Align::right}, {"NOTE"}});
  for (const SeenHost& host : hosts) {
    const bool is_up = host.facts && host.facts->is_active;
    table.add(
        {host.host->name,
         terminal::Cell(service_of(host), is_up ? terminal::Paint::green : terminal::Paint::red),
         is_up ? host.facts->version : "", is_up ? host.facts->phase : "",
         is_up ? std::to_string(host.facts->alive.size()) : "", note_of(host)});
  }
  std::cout << table.text(terminal::stdout_colours());
}

terminal::Json status_json(const SeenHost& host) {
  terminal::Json json{{"host", host.host->name}, {"service", service_of(host)}};
  if (host.facts && host.facts->is_active) {
    json["version"] = host.facts->version;
    json["phase"] = host.facts->phase;
    json["alive"] = host.facts->alive;
  }
  json["note"] = note_of(host);
  return json;
}

}  // namespace

void add_inventory_flag(CLI::App& command, RemoteOptions& options) {
  command
      .add_option("--inventory", options.inventory,
                  "A file that lists machines to use over ssh, in place of this one")
      ->type_name("FILE");
}

terminal::Outcome<bool> is_remote(const RemoteOptions& options) {
  const bool says_ssh = options.driver == "ssh";
  if (says_ssh && options.inventory.empty()) {
    return terminal::bad_usage("cluster", "--driver ssh needs the list of hosts",
                               "name it with --inventory FILE");
  }
  if (!options.inventory.empty() && !options.driver.empty() && !says_ssh) {
    return terminal::bad_usage("cluster", "--inventory is for --driver ssh, not " + options.driver,
                               "leave out one of the two");
  }
  return !options.inventory.empty();
}

terminal::Outcome<terminal::ExitCode> with_cluster(
    const RemoteOptions& options,
    const std::function<terminal::Outcome<void>(RemoteCluster&)>& work) {
  const auto inventory = read_inventory(options.inventory, static_variant(launcher::own_program()));
  if (!inventory) {
    return std::unexpected(terminal::failure_of(inventory.error(), options.inventory, "cluster"));
  }
  RemoteCluster cluster(*inventory);
  if (auto done = work(cluster); !done) return std::unexpected(done.error());
  return terminal::ExitCode::done;
}

terminal::Outcome<terminal::ExitCode> remote_status(const RemoteOptions& options, StatusForm form) {
  return with_cluster(options, [&](RemoteCluster& cluster) -> terminal::Outcome<void> {
    auto hosts = cluster.hosts({});
    if (!hosts) return std::unexpected(hosts.error());
    cluster.look(*hosts);
    if (form == StatusForm::table) {
      print_status(*hosts);
      return {};
    }
    terminal::Json list = terminal::Json::array();
    for (const SeenHost& host : *hosts) list.push_back(status_json(host));
    terminal::print_json({{"driver", "ssh"}, {"hosts", list}});
    return {};
  });
}

terminal::Outcome<terminal::ExitCode> remote_exec(const RemoteOptions& options, const Names& names,
                                                  const std::vector<std::string>& command) {
  std::string script = agent_environment();
  for (const std::string& word : command) script += shell_word(word) + " ";
  int status = 0;
  const auto done = with_cluster(options, [&](RemoteCluster& cluster) -> terminal::Outcome<void> {
    const auto hosts = cluster.hosts(names);
    if (!hosts) return std::unexpected(hosts.error());
    std::vector<std::string> failed;
    const auto show = [&](const std::string& name,
                          const std::expected<RemoteResult, std::string>& result) {
      if (hosts->size() > 1) std::cout << "== " << name << '\n';
      if (!result) {
        failed.push_back(name + ": " + result.error());
        return;
      }
      std::cout << result->out << std::flush;
      if (result->is_cut) {
        failed.push_back(name + ": printed more than " + std::to_string(remote_output_max >> 20U) +
                         " MiB; the rest is missing");
      }
      if (result->status == 0) return;
      status = result->status;
      failed.push_back(name + ": exit code " + std::to_string(status));
    };
    // Shown in the order of the inventory, each as soon as those before it are.
    std::vector<std::optional<std::expected<RemoteResult, std::string>>> results(hosts->size());
    std::size_t shown = 0;
    std::mutex mutex;
    side_by_side(hosts->size(), [&](std::size_t i) {
      auto result = cluster.ssh_to(*hosts->at(i).host).run(script);
      const std::lock_guard lock(mutex);
      results[i] = std::move(result);
      for (; shown < results.size() && results[shown]; ++shown) {
        show(hosts->at(shown).host->name, *std::exchange(results[shown], std::nullopt));
      }
    });
    // The exit code of a single command is the command's own.
    if (failed.empty() || (hosts->size() == 1 && failed.size() == 1 && status != 0)) return {};
    return std::unexpected(terminal::Failure{.what = "cluster exec",
                                             .why = "the command failed on " +
                                                    std::to_string(failed.size()) + " of " +
                                                    std::to_string(hosts->size()) + " hosts",
                                             .details = failed});
  });
  if (!done) return std::unexpected(done.error());
  return static_cast<terminal::ExitCode>(status);
}

// --- setup and upgrade ---------------------------------------------------------------------------

namespace {

struct UpgradeFlags {
  Names names;
  std::string timeout = "2m";
};

/// with_cluster(), for a command that only other machines have.
terminal::Outcome<terminal::ExitCode> only_there(
    const RemoteOptions& options, const std::string& command,
    const std::function<terminal::Outcome<void>(RemoteCluster&)>& work) {
  const auto refuse = [&command]() -> terminal::Outcome<terminal::ExitCode> {
    return terminal::bad_usage("cluster " + command, "no hosts are given",
                               "name the file that lists them with --inventory FILE");
  };
  return here_or_there(options, refuse, [&] { return with_cluster(options, work); });
}

}  // namespace

void add_remote_commands(CLI::App& family, terminal::Invocation& invocation,
                         RemoteOptions& options) {
  auto& setup = terminal::add_command(
      family, "setup", "Install rollcall on the machines of an inventory, without starting it");
  add_inventory_flag(setup, options);
  on_run<std::monostate>(setup, invocation, [&options](std::monostate) {
    return only_there(options, "setup", &RemoteCluster::set_up);
  });

  auto& upgrade = terminal::add_command(
      family, "upgrade",
      "Bring the machines of an inventory to its program and settings, one after the other");
  auto& flags = on_run<UpgradeFlags>(upgrade, invocation, [&options](const UpgradeFlags& given) {
    const auto patience =
        std::chrono::duration_cast<std::chrono::seconds>(*parse_duration(given.timeout));
    return only_there(options, "upgrade", [&](RemoteCluster& cluster) {
      return cluster.upgrade(given.names, patience);
    });
  });
  upgrade.add_option("hosts", flags.names, "Only these hosts; default: all")->type_name("HOST");
  terminal::add_duration(upgrade, "--timeout", flags.timeout,
                         "How long to wait for each host until it is ready")
      ->capture_default_str();
  add_inventory_flag(upgrade, options);
}

}  // namespace rollcall::cli
