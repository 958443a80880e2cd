// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings_change.hpp"

#include <algorithm>
#include <format>
#include <string_view>

#include "base/letters.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

/// "3", or "3-68eee7e9" and "3-68eee7e9-local": the etag that agents show.
std::string check_version(const std::string& text) {
  constexpr std::string_view digits = "0123456789";
  constexpr std::size_t number_digits_max = 19;
  constexpr std::size_t mark_digits = 8;
  std::string_view rest = text;
  const std::size_t number = std::min(rest.find_first_not_of(digits), rest.size());
  rest.remove_prefix(number);
  bool is_version = number > 0 && number <= number_digits_max;
  if (!rest.empty()) {
    if (rest.ends_with("-local")) rest.remove_suffix(std::string_view("-local").size());
    is_version = is_version && rest.starts_with('-') && rest.size() == 1 + mark_digits &&
                 is_lower_hex(rest.substr(1));
  }
  if (is_version) return "";
  return "'" + text + "' is not a version such as 3, or 3-68eee7e9 as 'rollcall protocol' shows it";
}

}  // namespace

void add_change_flags(CLI::App& command, ChangeOptions& options) {
  command
      .add_option("--scope", options.scope,
                  "Apply the change to all members, or to this agent only")
      ->check(terminal::one_of({"cluster", "local"}))
      ->type_name("cluster|local")
      ->capture_default_str();
  command
      .add_option(
          "--if-version", options.if_version,
          "Change nothing unless this version of the settings is in use: a number, or an ETag")
      ->check(check_version)
      ->type_name("VERSION");
  add_agent_flags(command, options.agent);
}

std::string version_text(const api::SettingsStamp& stamp) {
  return std::format("version {}, {}", stamp.version,
                     stamp.local ? "changed for this agent only" : "for the whole cluster");
}

}  // namespace rollcall::cli
