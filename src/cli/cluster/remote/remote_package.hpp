// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "cli/cluster/remote/host_facts.hpp"
#include "cli/cluster/remote/ssh.hpp"

namespace rollcall::cli {

/// rollcall's Debian package, to be installed on other machines.
class RemotePackage {
 public:
  /// Errors: half a sentence; the file cannot be read, or is another package.
  static std::expected<RemotePackage, std::string> open(const std::filesystem::path& file);

  /// And nothing that was copied there without a package, which its agent would run instead.
  /// A package that was built again may have the version of before.
  [[nodiscard]] bool is_on(const HostFacts& facts) const {
    return facts.package_version == version_ && facts.packaged_hash == program_hash_ &&
           facts.program_hash.empty();
  }
  /// Installs it with what it depends on, and removes a program that was copied there without a
  /// package. An agent that runs is restarted by the package itself.
  ///
  /// Errors: half a sentence, with the package manager's last words.
  [[nodiscard]] std::expected<void, std::string> install(const Ssh& ssh) const;

 private:
  std::filesystem::path file_;
  std::string version_;
  std::string program_hash_;
};

}  // namespace rollcall::cli
