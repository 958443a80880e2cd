// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "cli/install/machine_user.hpp"

/// The systemd unit of a machine's agent.
namespace rollcall::cli {

struct UnitPlan {
  std::filesystem::path program;
  std::filesystem::path config;
  std::filesystem::path data_directory;
  /// Nothing: the agent runs as root.
  std::optional<MachineUser> user;
};

/// The unit of the Debian package, with the paths and the user of this machine.
std::string unit_text(const UnitPlan& plan);

/// Whether the Debian package's unit is there and runs an agent with this configuration.
bool has_packaged_unit(const std::filesystem::path& config);

}  // namespace rollcall::cli
