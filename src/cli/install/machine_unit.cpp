// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/install/machine_unit.hpp"

#include <array>
#include <optional>
#include <sstream>
#include <string_view>
#include <system_error>

#include "daemon/agent/files/unit_files.hpp"

namespace rollcall::cli {
namespace {

/// What systemd makes for the user of the unit, as StateDirectory=.
constexpr std::string_view state_directory = "/var/lib/rollcall";
constexpr std::string_view packaged_config = "/etc/rollcall/rollcall.yaml";
constexpr std::array packaged_units = {"/lib/systemd/system/rollcall.service",
                                       "/usr/lib/systemd/system/rollcall.service"};

std::string quoted(const std::filesystem::path& path) {
  return '"' + path.string() + '"';
}

/// A line of this machine's unit for one of the package's. Nothing: it is left out here.
std::optional<std::string> line_for(const std::string& line, const UnitPlan& plan) {
  const bool has_state_directory = plan.user && plan.data_directory == state_directory;
  const std::string key = line.substr(0, line.find('='));
  if (key == "ConditionPathExists") return key + "=" + plan.config.string();
  if (key == "ExecStart") {
    return key + "=" + quoted(plan.program) + " agent --config " + quoted(plan.config);
  }
  if (key == "ExecReload" && line.contains(" config check ")) {
    return key + "=" + quoted(plan.program) + " config check " + quoted(plan.config);
  }
  if (key == "User") return plan.user ? std::optional(key + "=" + plan.user->name) : std::nullopt;
  if (key.starts_with("StateDirectory")) {
    return has_state_directory ? std::optional(line) : std::nullopt;
  }
  if (key == "ExecStartPre") {
    // Another directory may have files of others.
    if (!has_state_directory) return std::nullopt;
    return key + "=-+chown -R " + plan.user->name + ": " + quoted(plan.data_directory);
  }
  return line;
}

}  // namespace

std::string unit_text(const UnitPlan& plan) {
  std::string text;
  std::istringstream lines{std::string(agent::unit_files().front().plain)};
  bool is_sandbox = false;
  for (std::string line; std::getline(lines, line);) {
    is_sandbox = line.starts_with("# The sandbox") || (is_sandbox && !line.empty());
    // The handlers of an agent that runs as root may need all of root's privileges.
    if (is_sandbox && (!plan.user || plan.user->name == "root")) continue;
    // Its comments speak of the package.
    if (line.starts_with('#')) continue;
    if (const auto changed = line_for(line, plan)) text += *changed + '\n';
  }
  return text;
}

bool has_packaged_unit(const std::filesystem::path& config) {
  if (config != packaged_config) return false;
  std::error_code ignored;
  for (const char* unit : packaged_units) {
    if (std::filesystem::exists(unit, ignored)) return true;
  }
  return false;
}

}  // namespace rollcall::cli
