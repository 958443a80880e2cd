// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "cli/cluster/remote/host_facts.hpp"
#include "cli/cluster/remote/ssh.hpp"

namespace rollcall::cli {

/// A program that is to be installed on other machines.
class RemoteProgram {
 public:
  /// Errors: half a sentence; the file cannot be read, or is not a program.
  static std::expected<RemoteProgram, std::string> open(const std::filesystem::path& file);

  /// As the program that the agent's unit runs: one of its own comes before the package's.
  [[nodiscard]] bool is_on(const HostFacts& facts) const {
    if (!facts.program_hash.empty()) return facts.program_hash == hash_;
    return facts.packaged_hash == hash_ || facts.packaged_static_hash == hash_;
  }
  /// Puts it in its place, once it has shown that it runs there. The agent keeps the old one until
  /// it is restarted.
  ///
  /// Errors: half a sentence; the program that was there stays. One of the Debian package is not
  ///         replaced.
  [[nodiscard]] std::expected<void, std::string> install(const Ssh& ssh,
                                                         const HostFacts& facts) const;

 private:
  std::filesystem::path file_;
  std::string hash_;
  /// As uname -m says it; empty if this program does not know the name.
  std::string machine_;
};

}  // namespace rollcall::cli
