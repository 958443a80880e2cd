// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/remote_package.hpp"

#include <sstream>
#include <string_view>

#include "cli/launcher/tools.hpp"

namespace rollcall::cli {
namespace {

constexpr const char* copied_to = "/var/cache/rollcall.deb";

/// Settings that an administrator has changed are kept. Without a package server, dpkg installs it
/// if all that it depends on is there.
constexpr const char* install_commands = R"sh(
export DEBIAN_FRONTEND=noninteractive
# What an earlier installation did not finish.
dpkg --force-confdef --force-confold --configure -a
if command -v apt-get >/dev/null; then
  apt-get -q -y --reinstall --allow-downgrades -o Dpkg::Options::=--force-confdef \
    -o Dpkg::Options::=--force-confold install "$deb"
else
  dpkg --force-confdef --force-confold -i "$deb"
fi
status=$?
rm -f "$deb"
if [ $status = 0 ]; then
  rm -f "$program"
  if [ -e "$directory/rollcall.service" ]; then
    systemctl disable rollcall
    rm -f "$directory/rollcall.service"
  fi
fi
return $status
)sh";

/// What the package says when it leaves the old agent running (deploy/debian/after-upgrade).
/// The words after this differ between releases.
constexpr std::string_view restart_refusal = "rollcall: restart: the agent of the old version ";

/// Reads the program in the package $1.
constexpr const char* hash_commands =
    "dpkg-deb --fsys-tarfile \"$1\" | tar -xOf - ./usr/bin/rollcall | sha256sum";
constexpr std::size_t sum_digits = 64;

/// What is missing, or what dpkg says, stands before apt's last words.
std::string why_not(const RemoteResult& result) {
  const std::size_t refused = result.out.find(restart_refusal);
  if (refused != std::string::npos) {
    return result.out.substr(refused, result.out.find('\n', refused) - refused);
  }
  std::string needs;
  std::istringstream lines(result.out);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t begin = line.find("Depends: ");
    if (begin != std::string::npos) needs += line.substr(begin) + "; ";
    std::string reason;
    const bool is_error = line.starts_with("dpkg: error");
    if (is_error && std::getline(lines, reason)) needs += line + reason + "; ";
  }
  return needs + last_words(result);
}

}  // namespace

std::expected<RemotePackage, std::string> RemotePackage::open(const std::filesystem::path& file) {
  RemotePackage package;
  package.file_ = file;
  const auto field = [&](const std::string& name) {
    return launcher::Tools(-1).run({"dpkg-deb", "--field", file.string(), name});
  };
  const auto name = field("Package");
  if (!name) return std::unexpected(name.error());
  if (*name != "rollcall\n") {
    return std::unexpected(file.string() + " is the package " + name->substr(0, name->find('\n')) +
                           ", not rollcall");
  }
  const auto version = field("Version");
  if (!version) return std::unexpected(version.error());
  package.version_ = version->substr(0, version->find('\n'));
  const auto hash = launcher::Tools(-1).run({"sh", "-c", hash_commands, "sh", file.string()});
  if (!hash) return std::unexpected(hash.error());
  package.program_hash_ = hash->substr(0, sum_digits);
  return package;
}

std::expected<void, std::string> RemotePackage::install(const Ssh& ssh) const {
  const auto file = ssh.copy(file_, copied_to);
  if (!file) return std::unexpected(file.error());
  const auto result = ssh.run(agent_environment() + "deb=" + shell_word(*file) + install_commands);
  if (!result) return std::unexpected(result.error());
  if (result->status == 0 && !result->out.contains(restart_refusal)) return {};
  return std::unexpected("the package cannot be installed: " + why_not(*result));
}

}  // namespace rollcall::cli
