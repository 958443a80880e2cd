// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/install/machine_user.hpp"

#include <cerrno>
#include <climits>
#include <system_error>
#include <vector>

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "system/os/durable.hpp"

namespace rollcall::cli {
namespace {

constexpr const char* packaged_user = "rollcall";

terminal::Failure not_handed_over(const std::filesystem::path& path, const std::string& why) {
  return {.what = "init",
          .why = "cannot give " + path.string() + " to the agent's user: " + why,
          .todo = "run this as root"};
}

terminal::Outcome<void> give(const std::filesystem::path& path, const MachineUser& user) {
  const std::error_code error = ::lchown(path.c_str(), user.id, user.group) == 0
                                    ? os::sync_path(path)
                                    : std::error_code(errno, std::generic_category());
  if (!error) return {};
  return std::unexpected(not_handed_over(path, error.message()));
}

/// The key in a directory of the user's, with a link in its place.
terminal::Outcome<void> move_key(const std::filesystem::path& key, const MachineUser& user) {
  const std::filesystem::path own = own_key_path(key);
  std::error_code error = os::create_directories_durably(own.parent_path());
  if (!error) {
    std::filesystem::permissions(own.parent_path(), std::filesystem::perms::owner_all, error);
  }
  const bool is_moved = std::filesystem::is_symlink(key);
  if (!error && !is_moved) error = os::rename_durably(key, own);
  const auto way = own.lexically_relative(key.parent_path());
  if (!error && !is_moved) std::filesystem::create_symlink(way, key, error);
  if (!error) error = os::sync_path(key.parent_path());
  if (error) return std::unexpected(not_handed_over(key, error.message()));
  if (auto given = give(own, user); !given) return given;
  return give(own.parent_path(), user);
}

}  // namespace

terminal::Outcome<std::optional<MachineUser>> machine_user(const std::string& name) {
  if (name.empty() && ::geteuid() != 0) return std::nullopt;
  // The only thread of this program.
  const passwd* const found =  // NOLINT(concurrency-mt-unsafe)
      ::getpwnam(name.empty() ? packaged_user : name.c_str());
  if (found != nullptr && ::geteuid() != 0 && found->pw_uid != ::geteuid()) {
    return terminal::refused("init", "--user: only root can prepare an agent of another user",
                             "run this as root, or leave out --user");
  }
  if (found != nullptr) return MachineUser{found->pw_name, found->pw_uid, found->pw_gid};
  if (name.empty()) return std::nullopt;
  return terminal::refused("init", "--user: this machine has no user " + name,
                           "create it with 'useradd --system --home-dir /var/lib/rollcall --shell "
                           "/usr/sbin/nologin " +
                               name + "'");
}

bool is_denied(const MachineUser& user, const std::filesystem::path& file) {
  int count = NGROUPS_MAX;
  std::vector<gid_t> groups(NGROUPS_MAX);
  if (::getgrouplist(user.name.c_str(), user.group, groups.data(), &count) < 0) return false;
  const pid_t child = ::fork();
  if (child == 0) {
    const bool is_user = ::setgroups(static_cast<std::size_t>(count), groups.data()) == 0 &&
                         ::setgid(user.group) == 0 && ::setuid(user.id) == 0;
    ::_exit(is_user && ::access(file.c_str(), R_OK) != 0 ? errno : 0);
  }
  int status = 0;
  return child > 0 && ::waitpid(child, &status, 0) == child && WEXITSTATUS(status) == EACCES;
}

std::filesystem::path own_key_path(const std::filesystem::path& key) {
  return key.parent_path() / "keys" / key.filename();
}

terminal::Outcome<void> hand_over(const std::filesystem::path& key,
                                  const std::filesystem::path& data_directory,
                                  const MachineUser& user) {
  if (auto moved = move_key(key, user); !moved) return moved;
  return give(data_directory, user);
}

void give_to_owner(const std::filesystem::path& data_directory) {
  struct stat owner{};
  if (::geteuid() != 0 || ::stat(data_directory.c_str(), &owner) != 0) return;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(data_directory, ignored)) {
    const std::string name = entry.path().filename();
    if (!name.starts_with("rollcall.") && !name.starts_with("raft.")) continue;
    // If it fails, the agent says at its start that it may not read the file.
    (void)::lchown(entry.path().c_str(), owner.st_uid, owner.st_gid);
    if (!entry.is_symlink(ignored)) ignored = os::sync_path(entry.path());
  }
}

}  // namespace rollcall::cli
