// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "cli/cluster/remote/remote_cluster.hpp"
#include "system/terminal/commands.hpp"

/// The commands of `rollcall cluster` for agents on other machines, which are told by --inventory.
namespace rollcall::cli {

/// Shared by the whole family: the flags may stand before or after the command's name.
struct RemoteOptions {
  std::string inventory;
  /// "ssh", or what the other commands know.
  std::string driver;
};

void add_inventory_flag(CLI::App& command, RemoteOptions& options);

/// Whether the command is for other machines.
///
/// Errors: usage; the driver and the inventory contradict each other.
terminal::Outcome<bool> is_remote(const RemoteOptions& options);

/// Does something with the cluster of the inventory.
terminal::Outcome<terminal::ExitCode> with_cluster(
    const RemoteOptions& options,
    const std::function<terminal::Outcome<void>(RemoteCluster&)>& work);
enum class StatusForm : std::uint8_t { table, json };
terminal::Outcome<terminal::ExitCode> remote_status(const RemoteOptions& options, StatusForm form);
terminal::Outcome<terminal::ExitCode> remote_exec(const RemoteOptions& options,
                                                  const std::vector<std::string>& names,
                                                  const std::vector<std::string>& command);

/// setup and upgrade, which only other machines need.
void add_remote_commands(CLI::App& family, terminal::Invocation& invocation,
                         RemoteOptions& options);

}  // namespace rollcall::cli
