// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.hpp"
#include "cli/cluster/remote/inventory.hpp"
#include "cli/launcher/captured.hpp"

/// Commands on other machines, by the system's own ssh, with the operator's keys and configuration.
namespace rollcall::cli {

/// What a command on another machine did. `out` has the first remote_output_max bytes of what it
/// printed, errors too.
using RemoteResult = launcher::Captured;
/// The last line that it printed, or else its exit code.
std::string last_words(const RemoteResult& result);
constexpr std::size_t remote_output_max = std::size_t{4} << 20U;

/// Runs commands on one host, as root: with sudo, if ssh logs in as another user.
///
/// Errors:  half a sentence that says why the host could not be reached, or may not be used.
/// Limits:  a connection that does not answer for 15 s is given up.
/// Threads: any.
class Ssh {
 public:
  Ssh(const RemoteHost& host, const std::filesystem::path& config);

  /// A script for sh. It travels over standard input, so no list of processes shows it.
  [[nodiscard]] std::expected<RemoteResult, std::string> run(const std::string& script) const;
  /// Copies a file into the directory of `like`, under a name that no other run uses, and returns
  /// its path. Removes the copies that interrupted runs left there over an hour ago.
  [[nodiscard]] std::expected<std::string, std::string> copy(
      const std::filesystem::path& file, const std::filesystem::path& like) const;

 private:
  [[nodiscard]] std::expected<RemoteResult, std::string> start(
      const std::vector<std::string>& remote, int input) const;

  std::vector<std::string> command_;
  std::string destination_;
};

}  // namespace rollcall::cli
