// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "base/documents/problem.hpp"

namespace rollcall::cli {

/// A setting of an agent, as YAML, and where it stands in the inventory.
struct GivenSetting {
  std::string value;
  documents::Place place;
};
using GivenSettings = std::map<std::string, GivenSetting, std::less<>>;

/// A machine that runs one agent.
struct RemoteHost {
  /// Also the member's name.
  std::string name;
  /// Where ssh goes: [USER@]HOST, or a name from its configuration file.
  std::string ssh;
  /// 0: ssh's own.
  std::uint16_t ssh_port = 0;
  /// Where the other members reach it; empty: the address at which ssh reaches it.
  std::string address;
  /// The file to install there.
  std::filesystem::path program;
  /// The inventory's, and over them the host's own.
  GivenSettings settings;
};

/// The machines of one cluster, as an operator lists them in a file.
struct Inventory {
  std::string file;
  std::string cluster = "default";
  /// A Debian package to install in place of a program; empty: none.
  std::filesystem::path package;
  /// For ssh -F; empty: ssh's own.
  std::filesystem::path ssh_config;
  std::vector<RemoteHost> hosts;
};

constexpr std::size_t remote_hosts_max = 1000;

/// Relative paths start at the inventory's directory. `own_program` is installed unless the
/// inventory names another file.
///
/// Errors: everything that is wrong, with its place.
std::expected<Inventory, documents::Problems> parse_inventory(
    const std::string& text, const std::string& file, const std::filesystem::path& own_program);
std::expected<Inventory, documents::Problems> read_inventory(
    const std::string& file, const std::filesystem::path& own_program);

}  // namespace rollcall::cli
