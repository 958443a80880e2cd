// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "cli/cluster/remote/host_facts.hpp"
#include "cli/cluster/remote/inventory.hpp"
#include "cli/cluster/remote/remote_package.hpp"
#include "cli/cluster/remote/remote_program.hpp"
#include "cli/cluster/remote/ssh.hpp"
#include "cli/launcher/cluster.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// A host, and what was found there, or why it cannot be used.
struct SeenHost {
  const RemoteHost* host = nullptr;
  std::expected<HostFacts, std::string> facts = std::unexpected(std::string());
  /// What its configuration must be; empty while that is not known.
  std::string config = {};
};
using SeenHosts = std::vector<SeenHost>;

/// Agents on the machines of an inventory, each run by its systemd. Every command looks at what is
/// there, and does what is missing: it can be repeated after any interruption. Each step is
/// printed.
///
/// Order:   hosts are worked on side by side; an upgrade takes one after the other.
/// Errors:  which hosts failed, and why; what was done to the others stays.
/// Threads: one.
class RemoteCluster {
 public:
  using Names = std::vector<std::string>;

  explicit RemoteCluster(const Inventory& inventory) : inventory_(inventory) {}

  /// Installs the program, the configuration, the key and the unit where they are missing. Agents
  /// that run are left as they are.
  terminal::Outcome<void> set_up();
  /// Sets up what is missing, starts the agents, and waits until all see each other.
  terminal::Outcome<void> up(std::chrono::seconds patience);
  /// Brings these hosts, or all, to the program and the settings of the inventory.
  ///
  /// Order: one host at a time, and only when all others are ready; the leader of the log last. The
  ///        first failure ends it.
  terminal::Outcome<void> upgrade(const Names& names, std::chrono::seconds patience);
  /// Has the agents leave, and not start again with their machines.
  using Files = launcher::DownOptions::Files;
  terminal::Outcome<void> down(Files files);

  /// The hosts of these names, or all.
  [[nodiscard]] terminal::Outcome<SeenHosts> hosts(const Names& names) const;
  /// Looks at them anew.
  void look(SeenHosts& hosts) const;
  [[nodiscard]] Ssh ssh_to(const RemoteHost& host) const { return {host, inventory_.ssh_config}; }

 private:
  using Step = std::expected<void, std::string>;
  /// Between two looks at hosts that are not as they should be.
  static constexpr std::chrono::milliseconds look_pause{200};

  void tell(const SeenHost& host, const std::string& what);
  /// Does it on every host that can be used. A host on which it fails cannot be used from then on.
  static void on_each(SeenHosts& hosts, const std::function<Step(SeenHost&)>& work);
  terminal::Outcome<void> prepare(SeenHosts& hosts);
  terminal::Outcome<void> open_programs();
  /// A host that uses QUIC gets the variant that has it.
  [[nodiscard]] const RemoteProgram& program_for(const SeenHost& host) const;
  /// Whether the host has the inventory's package or program.
  [[nodiscard]] bool has_program(const SeenHost& host) const;
  [[nodiscard]] Step install_program(const SeenHost& host) const;
  terminal::Outcome<void> choose_configs(SeenHosts& hosts) const;
  [[nodiscard]] terminal::Outcome<std::string> find_key(const SeenHosts& hosts) const;
  [[nodiscard]] terminal::Outcome<std::string> create_key(const SeenHosts& hosts) const;
  [[nodiscard]] terminal::Outcome<std::string> fetch_key(const SeenHost& host,
                                                         const std::string& verb,
                                                         const std::string& script) const;
  Step install(SeenHost& host, const std::string& key, bool is_new_cluster, bool is_root_cluster);
  enum class Start : std::uint8_t {
    if_stopped,
    anew,
    by_package  // which has restarted it if it ran
  };
  /// The error is the script's last words.
  [[nodiscard]] Step run(const SeenHost& host, const std::string& script) const;
  [[nodiscard]] Step start_agent(const SeenHost& host, Start how) const;
  [[nodiscard]] Step wait_for_agent(const SeenHost& host, std::chrono::seconds patience) const;
  /// Has systemd start the agent, and waits until it is ready.
  [[nodiscard]] Step run_agent(const SeenHost& host, Start how,
                               std::chrono::seconds patience) const;
  Step renew(SeenHost& host, std::chrono::seconds patience);
  [[nodiscard]] bool is_outdated(const SeenHost& host) const;
  [[nodiscard]] terminal::Outcome<void> wait_until_ready(SeenHosts others,
                                                         std::chrono::seconds patience) const;
  [[nodiscard]] terminal::Outcome<void> wait_until_all_see_all(SeenHosts& hosts,
                                                               std::chrono::seconds patience) const;
  /// Why hosts cannot be used, a line each.
  [[nodiscard]] static std::vector<std::string> complaints(const SeenHosts& hosts);
  [[nodiscard]] static terminal::Failure different_keys(const SeenHost& one, const SeenHost& other);
  [[nodiscard]] static terminal::Outcome<void> result_of(const SeenHosts& hosts,
                                                         const std::string& what);

  const Inventory& inventory_;
  std::mutex telling_;
  std::optional<RemotePackage> package_;
  /// Without a package: by their files.
  std::map<std::filesystem::path, RemoteProgram> programs_;
};

}  // namespace rollcall::cli
