// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "cli/cluster/remote/ssh.hpp"

/// Where the agent of a remote host has its files, and how a host is looked at.
namespace rollcall::cli {

namespace remote_path {
inline constexpr const char* program = "/usr/local/bin/rollcall";
inline constexpr const char* directory = "/etc/rollcall";
inline constexpr const char* config = "/etc/rollcall/rollcall.yaml";
inline constexpr const char* key = "/etc/rollcall/cluster.key";
inline constexpr const char* tokens = "/etc/rollcall/tokens";
inline constexpr const char* operator_token = "/etc/rollcall/operator.token";
inline constexpr const char* unit = "/etc/rollcall/rollcall.service";
/// There as long as the agent has not been restarted since its files were replaced.
inline constexpr const char* restart = "/etc/rollcall/.restart";
inline constexpr const char* packaged_program = "/usr/bin/rollcall";
inline constexpr const char* packaged_unit = "/lib/systemd/system/rollcall.service";
inline constexpr const char* data = "/var/lib/rollcall";
}  // namespace remote_path

/// What is on a host now.
struct HostFacts {
  /// As uname -m says it: "x86_64".
  std::string machine;
  /// The address at which ssh reached it.
  std::string address;
  bool has_systemd = false;
  /// SHA-256 of the program; empty: there is none.
  std::string program_hash;
  /// Of the Debian package; empty: it is not installed.
  std::string package_version;
  /// SHA-256 of the package's program; empty: there is none.
  std::string packaged_hash;
  /// Likewise, of the static program that the package carries for other machines.
  std::string packaged_static_hash;
  /// The configuration; empty: there is none.
  std::string config;
  /// SHA-256 of the file with the cluster's keys; empty: there is none.
  std::string key_hash;
  /// Whether systemd runs the agent.
  bool is_active = false;
  /// Whether the program or the settings are newer than the agent that runs.
  bool needs_restart = false;
  /// Whether an agent has run there, or a backup was restored.
  bool has_data = false;
  /// Whether there is a unit beside the configuration, and whether it has User=rollcall.
  bool has_unit = false;
  bool has_own_user = false;

  // --- what the agent says; empty if it does not answer
  std::string version;
  std::string phase;
  /// Why writes are refused; otherwise why it is not ready.
  std::string trouble;
  bool leads_log = false;
  /// Members that it lists as alive, sorted.
  std::vector<std::string> alive;
};

/// Errors: why the host cannot be used, in half a sentence.
std::expected<HostFacts, std::string> look_at(const Ssh& ssh);

/// What the script of look_at() printed, read.
std::expected<HostFacts, std::string> parse_facts(const std::string& text);

/// Lines for a script on a host that let it ask its agent, wherever its API listens.
std::string agent_environment();

}  // namespace rollcall::cli
