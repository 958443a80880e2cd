// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/launcher/cluster.hpp"

#include <algorithm>
#include <csignal>
#include <system_error>
#include <utility>

#include "base/phrases.hpp"
#include "cli/launcher/cluster_parts.hpp"
#include "cli/launcher/namespaces.hpp"
#include "cli/launcher/netns_plan.hpp"

namespace rollcall::launcher {
namespace {

Problem not_running(const NodeRecord& node) {
  return {.what = node.name,
          .why = "is not running",
          .todo = "start it with 'rollcall cluster start " + node.name + "'"};
}

Problem no_cluster(const std::filesystem::path& directory) {
  return {.what = "cluster",
          .why = "no cluster is running in " + directory.string(),
          .todo = "start one with 'rollcall cluster up --nodes 5', or name another with --dir"};
}

/// Signals all before it waits for any. A node that cannot be signalled is left as it is.
void freeze(std::vector<NodeRecord*> nodes) {
  std::erase_if(nodes, [](const NodeRecord* node) {
    return send_signal(node->process, SIGSTOP) != SignalResult::sent;
  });
  wait_for(kernel_patience, [&nodes] {
    return std::ranges::none_of(nodes, [](const NodeRecord* node) {
      return state_of(node->process) == ProcessState::running;
    });
  });
}

}  // namespace

LaunchedCluster::LaunchedCluster(Setup setup)
    : setup_(std::move(setup)),
      directory_(setup_.directory) {}

// --- commands ------------------------------------------------------------------------------------

Done LaunchedCluster::up(const UpOptions& options) {
  if (auto opened = open(); !opened) return opened;
  if (auto chosen = choose_driver(options.driver); !chosen) return chosen;
  const std::size_t before = state_.nodes.size();
  if (auto moved = check_bases(options.shape); !moved) return moved;
  if (auto grown = grow(state_, options.shape); !grown) return grown;
  if (options.shape.nodes.value_or(before) < before) {
    setup_.notice(std::to_string(before) +
                  " nodes are in the cluster already; 'up' does not remove any");
  }
  if (options.extra) {
    state_.extra = *options.extra;
    state_.has_tls = options.has_tls;
  }
  if (options.allow_faults) allow_faults();
  if (options.key) {
    if (auto sealed = seal(*options.key); !sealed) return sealed;
  }
  if (std::exchange(state_.was_encrypted, false) && !options.key) {
    setup_.notice("the earlier cluster here was encrypted; without --encrypt this one is not");
  }
  if (state_.faults.any()) setup_.notice("the network was healed");
  state_.faults = {};
  if (auto made = make_hosts(); !made) return made;

  if (before == 0) tell_of_old_data();
  const auto all = pick({});
  if (auto resumed = resume_paused(*all); !resumed) return resumed;
  if (auto started = start_missing(*all); !started) return started;
  return wait_until_seen(*all, options.patience);
}

Done LaunchedCluster::down(const DownOptions& options) {
  // Hosts may outlast a directory that somebody removed.
  const std::string prefix = prefix_of(directory_.path());
  const bool has_leftovers = !namespaces_of(prefix).empty();
  if (!std::filesystem::exists(directory_.path()) && !has_leftovers) {
    setup_.notice("nothing is running");
    return {};
  }
  if (auto opened = open(); !opened) return opened;
  if (state_.nodes.empty() && has_leftovers) {
    state_.driver = DriverKind::netns;
    state_.prefix = prefix;
  }
  if (auto usable = use_driver(); !usable) return usable;
  if (auto stopped = stop(*pick({}), options.patience); !stopped) return stopped;
  if (auto removed = driver_->remove_hosts(state_); !removed) return removed;

  std::error_code ignored;
  for (const NodeRecord& node : state_.nodes) {
    std::filesystem::remove(directory_.pid_file(node.name), ignored);
  }
  if (!state_.key_file.empty()) std::filesystem::remove(state_.key_file, ignored);
  state_ = {.name_prefix = state_.name_prefix,
            .was_encrypted = state_.was_encrypted || !state_.key_file.empty()};
  if (options.files == DownOptions::Files::keep) return directory_.save(state_);
  // Not only of the nodes that were up: an earlier 'down' has forgotten its nodes, not their files.
  std::size_t purged = 0;
  for (std::size_t index = 0; directory_.has_state() && index < nodes_max; ++index) {
    if (directory_.purge_node(node_name(index))) ++purged;
    if (directory_.purge_node(node_name(index, state_.name_prefix))) ++purged;
  }
  if (purged > 0) {
    setup_.notice("removed the logs and data of " + counted(purged, "node"));
  }
  directory_.remove();
  return {};
}

std::expected<ClusterStatus, Problem> LaunchedCluster::status() {
  auto records = nodes({});
  if (!records) return std::unexpected(records.error());
  ClusterStatus list{.driver = state_.driver, .faults = state_.faults, .nodes = {}};
  for (const NodeRecord& node : *records) {
    NodeStatus status{.node = node, .process = state_of(node.process)};
    // A paused agent would let the question time out.
    if (status.process == ProcessState::running) {
      if (auto view = ask(node)) status.view = *std::move(view);
    }
    list.nodes.push_back(std::move(status));
  }
  return list;
}

Done LaunchedCluster::kill(const Names& names, int signal) {
  if (auto opened = open_existing(); !opened) return opened;
  const auto chosen = pick(names);
  if (!chosen) return std::unexpected(chosen.error());
  // Otherwise the last would live to see the first fail.
  if (signal == SIGKILL && chosen->size() > 1) freeze(*chosen);
  std::vector<std::pair<const NodeRecord*, SignalResult>> results;
  for (const NodeRecord* node : *chosen) {
    results.emplace_back(node, send_signal(node->process, signal));
  }
  Done outcome;
  for (const auto& [node, result] : results) {
    switch (result) {
      case SignalResult::gone:
        setup_.notice(node->name + " was not running");
        continue;
      case SignalResult::not_permitted:
        outcome = std::unexpected(Problem{.what = node->name,
                                          .why = "cannot be signalled: permission denied",
                                          .todo = "run this as the user who started it"});
        continue;
      case SignalResult::sent:
        break;
    }
    if (signal == SIGKILL) {
      wait_for(kernel_patience, [node] { return !is_running(*node); });
      reap(node->process);
    }
    setup_.notice(node->name + " (pid " + std::to_string(node->process.pid) + ") got " +
                  signal_name(signal));
  }
  return outcome;
}

Done LaunchedCluster::pause(const Names& names) {
  if (auto opened = open_existing(); !opened) return opened;
  const auto chosen = pick(names);
  if (!chosen) return std::unexpected(chosen.error());
  for (const NodeRecord* node : *chosen) {
    if (send_signal(node->process, SIGSTOP) != SignalResult::sent) {
      return std::unexpected(not_running(*node));
    }
    wait_for(kernel_patience, [node] { return state_of(node->process) != ProcessState::running; });
    setup_.notice(node->name + " paused");
  }
  return {};
}

Done LaunchedCluster::resume(const Names& names) {
  if (auto opened = open_existing(); !opened) return opened;
  const auto chosen = pick(names);
  if (!chosen) return std::unexpected(chosen.error());
  for (const NodeRecord* node : *chosen) {
    if (send_signal(node->process, SIGCONT) != SignalResult::sent) {
      return std::unexpected(not_running(*node));
    }
    setup_.notice(node->name + " running");
  }
  return driver_->after_start(state_);
}

Done LaunchedCluster::start(const Names& names, std::chrono::milliseconds patience) {
  if (auto opened = open_existing(); !opened) return opened;
  const auto chosen = pick(names);
  if (!chosen) return std::unexpected(chosen.error());
  if (auto made = make_hosts(); !made) return made;
  if (auto started = start_missing(*chosen); !started) return started;
  if (state_.faults.any()) {
    if (auto faulty = driver_->after_start(state_); !faulty) return faulty;
  }
  return wait_until_seen(*chosen, patience);
}

std::expected<std::vector<NodeRecord>, Problem> LaunchedCluster::nodes(const Names& names) {
  if (auto opened = open_existing(); !opened) return std::unexpected(opened.error());
  const auto chosen = pick(names);
  if (!chosen) return std::unexpected(chosen.error());
  std::vector<NodeRecord> records;
  for (const NodeRecord* node : *chosen) records.push_back(*node);
  return records;
}

// --- opening -------------------------------------------------------------------------------------

Done LaunchedCluster::open() {
  if (is_open_) return {};
  if (auto locked = directory_.lock(); !locked) return locked;
  auto loaded = directory_.load();
  if (!loaded) return std::unexpected(loaded.error());
  state_ = std::move(*loaded).value_or(ClusterState{});
  is_open_ = true;
  return {};
}

Done LaunchedCluster::open_existing() {
  if (!std::filesystem::exists(directory_.path())) {
    return std::unexpected(no_cluster(directory_.path()));
  }
  if (auto opened = open(); !opened) return opened;
  if (state_.nodes.empty()) return std::unexpected(no_cluster(directory_.path()));
  return use_driver();
}

/// For a cluster that is up its driver stands; only the first 'up' chooses.
Done LaunchedCluster::choose_driver(std::optional<DriverKind> wanted) {
  const DriverKind kind = wanted.value_or(state_.driver);
  if (!state_.nodes.empty()) {
    return kind == state_.driver ? use_driver() : std::unexpected(other_driver(kind));
  }
  state_.driver = kind;
  state_.prefix = prefix_of(directory_.path());
  if (auto usable = use_driver(); !usable) return usable;
  const Names left_over = namespaces_of(state_.prefix);
  if (left_over.empty()) return {};
  return std::unexpected(Problem{
      .what = "cluster up",
      .why = "an earlier cluster of " + directory_.path().string() + " left " + left_over.front(),
      .todo = "remove it with 'rollcall cluster down --dir " + directory_.path().string() + "'"});
}

/// The ports of a cluster that is up stand, too.
Done LaunchedCluster::check_bases(const Shape& shape) const {
  const bool is_moved = shape.base_port.value_or(state_.base_port) != state_.base_port ||
                        shape.base_http.value_or(state_.base_http) != state_.base_http;
  if (state_.nodes.empty() || !is_moved) return {};
  return std::unexpected(Problem{
      .kind = Problem::Kind::usage,
      .what = "cluster up",
      .why = "the cluster in " + directory_.path().string() + " uses the ports from " +
             std::to_string(state_.base_port) + " and " + std::to_string(state_.base_http) + " on",
      .todo =
          "stop it first with 'rollcall cluster down', or choose another directory with --dir"});
}

std::size_t LaunchedCluster::nodes_with_data() const {
  std::size_t count = 0;
  for (std::size_t index = 0; index < nodes_max; ++index) {
    std::error_code unknown;
    const auto data = directory_.node_path(node_name(index, state_.name_prefix)) / "data";
    if (std::filesystem::exists(data / "raft.db", unknown)) ++count;
  }
  return count;
}

/// Who agreed before goes on with that, and needs most of those who agreed.
void LaunchedCluster::tell_of_old_data() const {
  const std::size_t old = nodes_with_data();
  if (old <= state_.nodes.size()) return;
  setup_.notice("an earlier cluster here had " + counted(old, "node") +
                ", and the Raft log may need most of them; 'rollcall cluster down --purge' "
                "removes their data");
}

Done LaunchedCluster::use_driver() {
  driver_ = make_driver(state_.driver, {.directory = directory_.path(),
                                        .lock = directory_.lock_descriptor(),
                                        .notice = setup_.notice,
                                        .set_faults = setup_.set_faults});
  return driver_->check();
}

Problem LaunchedCluster::other_driver(DriverKind wanted) const {
  return {
      .kind = Problem::Kind::usage,
      .what = "cluster up",
      .why = "--driver " + std::string(to_text(wanted)) + ": the cluster in " +
             directory_.path().string() + " runs with " + std::string(to_text(state_.driver)),
      .todo = "stop it first with 'rollcall cluster down', or choose another directory with --dir"};
}

}  // namespace rollcall::launcher
