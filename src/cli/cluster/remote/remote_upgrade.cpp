// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <format>
#include <thread>

#include "base/releases.hpp"
#include "cli/cluster/remote/host_files.hpp"
#include "cli/cluster/remote/remote_cluster.hpp"

namespace rollcall::cli {
namespace {

using Clock = std::chrono::steady_clock;

/// Why no other host may be restarted now; empty: it is ready.
std::string not_ready(const SeenHost& host, std::size_t hosts) {
  if (!host.facts) return host.facts.error();
  if (!host.facts->is_active) return "its agent does not run";
  if (host.facts->phase.empty()) return "its agent does not answer";
  const bool is_whole =
      host.facts->phase == "joined" || (host.facts->phase == "alone" && hosts == 1);
  if (!is_whole) return "its agent is in phase " + host.facts->phase;
  return host.facts->trouble;
}

/// What is broken first, so that its restart may mend it. A leader of the log that is restarted
/// once is elected anew once.
int turn_of(const SeenHost& host, std::size_t hosts) {
  if (!not_ready(host, hosts).empty()) return 0;
  return host.facts->leads_log ? 2 : 1;
}

terminal::Failure stopped(const std::string& host, const std::string& why) {
  return {.what = "cluster upgrade",
          .why = host + ": " + why,
          .todo = "no further host was touched; correct that, and run the same command again"};
}

/// A new agent would refuse an agent that is older than the previous release.
terminal::Outcome<void> check_versions(const SeenHosts& hosts) {
  for (const SeenHost& host : hosts) {
    const std::string& version = host.facts->version;
    if (!is_before_previous_release(version)) continue;
    return std::unexpected(terminal::Failure{
        .what = "cluster upgrade",
        .why = std::format("{} runs {}, and a running cluster can only be upgraded from {}",
                           host.host->name, version, previous_release),
        .todo = std::format("upgrade to {} first, with that release's rollcall; or stop all agents "
                            "with 'cluster down', and start the new ones with 'cluster up'",
                            previous_release)});
  }
  return {};
}

}  // namespace

bool RemoteCluster::is_outdated(const SeenHost& host) const {
  const HostFacts& facts = *host.facts;
  return facts.needs_restart || !has_program(host) ||
         (is_own_config(facts.config) && needs_restart(facts.config, host.config));
}

terminal::Outcome<void> RemoteCluster::wait_until_ready(SeenHosts others,
                                                        std::chrono::seconds patience) const {
  const auto end = Clock::now() + patience;
  const auto why_not = [this](const SeenHost& host) {
    return not_ready(host, inventory_.hosts.size());
  };
  while (true) {
    look(others);
    const auto unready =
        std::ranges::find_if(others, [&](const SeenHost& host) { return !why_not(host).empty(); });
    if (unready == others.end()) return {};
    if (Clock::now() > end) {
      return std::unexpected(stopped(unready->host->name, why_not(*unready)));
    }
    std::this_thread::sleep_for(look_pause);
  }
}

RemoteCluster::Step RemoteCluster::renew(SeenHost& host, std::chrono::seconds patience) {
  const bool is_new = !has_program(host);
  // A package restarts its agent, which must find the new settings then. Only a program that runs
  // gets to its place, so it can go first, and know all settings.
  if (is_new && !package_) {
    if (Step installed = install_program(host); !installed) return installed;
  }
  const bool is_own = is_own_config(host.facts->config);
  const std::string files = install_script({.config = is_own ? host.config : "",
                                            .key = "",
                                            .keeps_unit = !is_own,
                                            .are_for_restart = true,
                                            .has_own_user = host.facts->has_own_user});
  if (Step written = run(host, files); !written) return written;
  tell(host, "restarts");
  if (!is_new || !package_) return run_agent(host, Start::anew, patience);
  if (Step installed = install_program(host); !installed) return installed;
  const bool ran_package = !host.facts->package_version.empty() && host.facts->program_hash.empty();
  if (ran_package) return run_agent(host, Start::by_package, patience);
  // The first package brings a unit and an account, and the agent runs from another file.
  if (Step written = run(host, files); !written) return written;
  return run_agent(host, Start::anew, patience);
}

terminal::Outcome<void> RemoteCluster::upgrade(const Names& names, std::chrono::seconds patience) {
  if (auto opened = open_programs(); !opened) return opened;
  auto chosen = hosts(names);
  if (!chosen) return std::unexpected(chosen.error());
  auto all = *hosts({});
  if (auto checked = choose_configs(all); !checked) return checked;
  look(all);
  if (auto seen = result_of(all, "upgrade"); !seen) return seen;
  if (auto versions = check_versions(all); !versions) return versions;
  if (auto configs = choose_configs(all); !configs) return configs;

  SeenHosts turns;
  for (const SeenHost& host : all) {
    const bool is_chosen =
        std::ranges::any_of(*chosen, [&](const SeenHost& one) { return one.host == host.host; });
    if (!is_chosen) continue;
    if (host.facts->config.empty()) {
      return std::unexpected(stopped(host.host->name, "it is not set up; 'cluster up' does that"));
    }
    const bool is_own = is_own_config(host.facts->config);
    if (!is_own) {
      tell(host,
           std::string("keeps ") + remote_path::config +
               ", which was written or edited by hand; the inventory's settings are not applied");
    }
    if (is_outdated(host)) {
      turns.push_back(host);
    } else {
      tell(host, is_own ? "is up to date" : "its program is up to date");
    }
  }
  std::ranges::stable_sort(
      turns, {}, [&](const SeenHost& host) { return turn_of(host, inventory_.hosts.size()); });
  for (SeenHost& host : turns) {
    SeenHosts others;
    std::ranges::copy_if(all, std::back_inserter(others),
                         [&](const SeenHost& one) { return one.host != host.host; });
    if (auto ready = wait_until_ready(std::move(others), patience); !ready) return ready;
    if (Step done = renew(host, patience); !done) {
      return std::unexpected(stopped(host.host->name, done.error()));
    }
    tell(host, "is ready");
  }
  return wait_until_ready(std::move(all), patience);
}

}  // namespace rollcall::cli
