// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/launcher/tools.hpp"

#include <algorithm>
#include <cstdlib>

#include <unistd.h>

#include "base/phrases.hpp"
#include "cli/launcher/captured.hpp"
#include "cli/launcher/process.hpp"

namespace rollcall::launcher {
namespace {

constexpr std::string_view system_directories = "/usr/sbin:/sbin:/usr/bin:/bin";

/// Where ip and nft say what went wrong; further lines of nft show the place.
std::string first_line(const std::string& text) {
  return text.substr(0, text.find('\n'));
}

/// What programs say is read by this one, so it must not be translated.
std::vector<std::string> tool_environment() {
  std::vector<std::string> environment = current_environment();
  std::erase_if(environment, [](const std::string& text) { return text.starts_with("LC_ALL="); });
  environment.emplace_back("LC_ALL=C");
  return environment;
}

}  // namespace

std::optional<std::filesystem::path> find_program(std::string_view name) {
  const char* const path = std::getenv("PATH");
  const std::string places =
      (path == nullptr ? "" : std::string(path) + ":") + std::string(system_directories);
  for (std::size_t begin = 0; begin < places.size();) {
    const std::size_t end = std::min(places.find(':', begin), places.size());
    std::filesystem::path file = std::filesystem::path(places.substr(begin, end - begin)) / name;
    if (file.is_absolute() && ::access(file.c_str(), X_OK) == 0) return file;
    begin = end + 1;
  }
  return std::nullopt;
}

std::expected<std::string, std::string> Tools::run(const std::vector<std::string>& command) const {
  const auto captured =
      capture({.command = command, .environment = tool_environment(), .kept = lock_});
  if (!captured) return std::unexpected(captured.error());
  if (captured->status == 0) return captured->out;
  const std::string& said = captured->complaint.empty() ? captured->out : captured->complaint;
  return std::unexpected("'" + joined(command, " ") + "' failed: " + first_line(said));
}

}  // namespace rollcall::launcher
