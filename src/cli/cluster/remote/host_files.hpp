// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "cli/cluster/remote/inventory.hpp"

/// What a host's agent is started with.
namespace rollcall::cli {

/// Where other members reach the host's agent, "HOST:PORT". `reached_at` is the address at which
/// ssh reached it, for hosts whose address the inventory does not tell.
///
/// Errors: its settings cannot be used, or it has no address that others could reach.
std::expected<std::string, documents::Problems> member_address(const RemoteHost& host,
                                                               const std::string& reached_at);

/// The host's configuration, checked as its agent will check it. `members` are the addresses of all
/// hosts that are known. The same on every host but for the name, so that any of them can begin.
///
/// Errors: what is wrong with the settings in the inventory.
std::expected<std::string, documents::Problems> remote_config(
    const Inventory& inventory, const RemoteHost& host, const std::vector<std::string>& members);

/// Whether a configuration is as remote_config() has written it: nobody has edited it since.
bool is_own_config(std::string_view text);

/// Whether an agent must be restarted to use the second configuration in place of the first.
bool needs_restart(std::string_view before, std::string_view after);

/// A script that stores this key unless the host has one, and prints the key that it then has.
std::string first_key_script(const std::string& key);

/// A script that puts these files on the host, and has systemd know the agent. Keeps a key and
/// tokens that are there.
struct NewHostFiles {
  /// Empty: the one there stays.
  std::string config;
  std::string key;
  /// Whether a unit that is there was made by somebody else.
  bool keeps_unit = false;
  /// Whether an agent runs that does not know them before it is restarted.
  bool are_for_restart = false;
  /// Whether it gets the founding_file.
  bool may_found = false;
  /// Whether a unit that is written runs the agent as the user rollcall, and not as root.
  bool has_own_user = false;
};
std::string install_script(const NewHostFiles& files);

}  // namespace rollcall::cli
