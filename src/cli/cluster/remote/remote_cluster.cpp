// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/remote_cluster.hpp"

#include <algorithm>
#include <iostream>
#include <thread>

#include "base/text.hpp"
#include "cli/cluster/remote/host_files.hpp"
#include "cli/cluster/remote/side_by_side.hpp"

namespace rollcall::cli {
namespace {

using Clock = std::chrono::steady_clock;

constexpr const char* go_on =
    "correct that, and run the same command again: it continues from where it is now";

}  // namespace

// --- The hosts -----------------------------------------------------------------------------------

terminal::Outcome<SeenHosts> RemoteCluster::hosts(const Names& names) const {
  SeenHosts hosts;
  for (const RemoteHost& host : inventory_.hosts) {
    if (names.empty() || std::ranges::find(names, host.name) != names.end()) {
      hosts.push_back({.host = &host});
    }
  }
  for (const std::string& name : names) {
    if (std::ranges::find(inventory_.hosts, name, &RemoteHost::name) == inventory_.hosts.end()) {
      return terminal::bad_usage("cluster", "'" + name + "' is not a host of " + inventory_.file);
    }
  }
  return hosts;
}

void RemoteCluster::look(SeenHosts& hosts) const {
  side_by_side(hosts.size(),
               [&](std::size_t i) { hosts[i].facts = look_at(ssh_to(*hosts[i].host)); });
}

void RemoteCluster::tell(const SeenHost& host, const std::string& what) {
  const std::lock_guard lock(telling_);
  std::cout << printable(host.host->name + ": " + what) << '\n' << std::flush;
}

void RemoteCluster::on_each(SeenHosts& hosts, const std::function<Step(SeenHost&)>& work) {
  side_by_side(hosts.size(), [&](std::size_t i) {
    if (!hosts[i].facts) return;
    if (Step done = work(hosts[i]); !done) hosts[i].facts = std::unexpected(done.error());
  });
}

std::vector<std::string> RemoteCluster::complaints(const SeenHosts& hosts) {
  std::vector<std::string> lines;
  for (const SeenHost& host : hosts) {
    if (!host.facts) lines.push_back(host.host->name + ": " + host.facts.error());
  }
  return lines;
}

terminal::Failure RemoteCluster::different_keys(const SeenHost& one, const SeenHost& other) {
  return {.what = "cluster",
          .why = one.host->name + " and " + other.host->name + " have different keys in " +
                 remote_path::key,
          .todo = "stop the agent that belongs to another cluster, and remove its key"};
}

terminal::Outcome<void> RemoteCluster::result_of(const SeenHosts& hosts, const std::string& what) {
  std::vector<std::string> failed = complaints(hosts);
  if (failed.empty()) return {};
  return std::unexpected(terminal::Failure{.what = "cluster " + what,
                                           .why = "failed on " + std::to_string(failed.size()) +
                                                  " of " + std::to_string(hosts.size()) + " hosts",
                                           .todo = go_on,
                                           .details = std::move(failed)});
}

// --- Up and down ---------------------------------------------------------------------------------

RemoteCluster::Step RemoteCluster::start_agent(const SeenHost& host, Start how) const {
  std::string script = agent_environment();
  if (how == Start::if_stopped) script += "if ! systemctl is-active --quiet rollcall; then\n";
  script += how == Start::anew ? "systemctl restart" : "systemctl start";
  script += " rollcall || exit\nrm -f \"$restart\"\n";
  if (how == Start::if_stopped) script += "fi\n";
  return run(host, script);
}

RemoteCluster::Step RemoteCluster::wait_for_agent(const SeenHost& host,
                                                  std::chrono::seconds patience) const {
  return run(host, agent_environment() + "rollcall health ready --wait " +
                       std::to_string(patience.count()) + "s");
}

RemoteCluster::Step RemoteCluster::run_agent(const SeenHost& host, Start how,
                                             std::chrono::seconds patience) const {
  if (Step started = start_agent(host, how); !started) return started;
  return wait_for_agent(host, patience);
}

RemoteCluster::Step RemoteCluster::run(const SeenHost& host, const std::string& script) const {
  const auto result = ssh_to(*host.host).run(script);
  if (!result) return std::unexpected(result.error());
  return result->status == 0 ? Step() : std::unexpected(last_words(*result));
}

terminal::Outcome<void> RemoteCluster::wait_until_all_see_all(SeenHosts& hosts,
                                                              std::chrono::seconds patience) const {
  const auto end = Clock::now() + patience;
  SeenHosts there;
  std::ranges::copy_if(hosts, std::back_inserter(there),
                       [](const SeenHost& host) { return host.facts.has_value(); });
  while (true) {
    look(there);
    const SeenHost* blind = nullptr;
    const SeenHost* unseen = nullptr;
    for (const SeenHost& host : there) {
      for (const SeenHost& other : there) {
        if (host.facts && std::ranges::binary_search(host.facts->alive, other.host->name)) continue;
        blind = &host;
        unseen = &other;
      }
    }
    if (blind == nullptr) return {};
    if (Clock::now() > end) {
      if (blind->facts && unseen->facts && blind->facts->key_hash != unseen->facts->key_hash) {
        return std::unexpected(different_keys(*blind, *unseen));
      }
      std::vector<std::string> failed = complaints(hosts);
      std::ranges::move(complaints(there), std::back_inserter(failed));
      return std::unexpected(terminal::Failure{
          .what = "cluster up",
          .why = blind->host->name + " does not see " + unseen->host->name + " after " +
                 std::to_string(patience.count()) + " s",
          .todo = "'rollcall doctor' on these hosts says why; port 7420 must be open between them, "
                  "for UDP and TCP",
          .details = std::move(failed)});
    }
    std::this_thread::sleep_for(look_pause);
  }
}

terminal::Outcome<void> RemoteCluster::up(std::chrono::seconds patience) {
  auto all = hosts({});
  if (auto prepared = prepare(*all); !prepared) return prepared;
  on_each(*all, [&](SeenHost& host) {
    const bool is_alone = host.facts->is_active && host.facts->phase == "alone";
    const bool is_anew = is_alone && host.facts->needs_restart;
    if (is_anew || !host.facts->is_active) tell(host, is_anew ? "restarts" : "starts");
    return start_agent(host, is_anew ? Start::anew : Start::if_stopped);
  });
  // Ready are voters only with a majority, so all must have been started before.
  on_each(*all, [&](SeenHost& host) { return wait_for_agent(host, patience); });
  if (auto seen = wait_until_all_see_all(*all, patience); !seen) return seen;
  auto result = result_of(*all, "up");
  if (result) std::cout << "all " << all->size() << " hosts are ready and see each other\n";
  return result;
}

terminal::Outcome<void> RemoteCluster::down(Files files) {
  auto all = hosts({});
  look(*all);
  // Also an agent that somebody has started by hand.
  std::string script =
      "systemctl disable rollcall 2>/dev/null\nsystemctl stop rollcall 2>/dev/null\n"
      "if systemctl is-active --quiet rollcall; then echo 'the agent does not stop'; return 1; "
      "fi\n";
  if (files == Files::remove) {
    script +=
        "if dpkg-query -W rollcall >/dev/null 2>&1; then\n"
        "  dpkg --purge rollcall-lab rollcall || return\nfi\n";
    script += std::string("rm -rf ") + remote_path::directory + " " + remote_path::data + " " +
              remote_path::program + "\nsystemctl daemon-reload\n";
  }
  on_each(*all, [&](SeenHost& host) -> Step {
    if (Step done = run(host, script); !done) return done;
    tell(host, files == Files::remove ? "removed" : "stopped");
    return {};
  });
  return result_of(*all, "down");
}

}  // namespace rollcall::cli
