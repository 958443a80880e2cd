// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/data_directory.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <system_error>

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace rollcall::cli::doctor {
namespace {

struct Account {
  std::string name;
  gid_t group = 0;
};

std::optional<Account> account_of(uid_t user) {
  std::array<char, 4096> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  ::getpwuid_r(user, &entry, buffer.data(), buffer.size(), &found);
  if (found == nullptr) return std::nullopt;
  return Account{.name = found->pw_name, .group = found->pw_gid};
}

/// `process` is a pid or "self". Files are accessed with the last id of a line.
std::optional<Credentials> credentials_of_process(const std::string& process) {
  std::ifstream status("/proc/" + process + "/status");
  std::optional<Credentials> found;
  for (std::string line; std::getline(status, line);) {
    std::istringstream words(line);
    std::string label;
    words >> label;
    std::vector<unsigned> ids;
    for (unsigned id = 0; words >> id;) ids.push_back(id);
    if (ids.empty()) continue;
    if (label == "Uid:") found = Credentials{.user = ids.back()};
    if (!found) continue;
    if (label == "Gid:") found->groups.push_back(ids.back());
    if (label == "Groups:") found->groups.insert(found->groups.end(), ids.begin(), ids.end());
  }
  return found;
}

/// SQLite locks the file for as long as the agent runs.
std::optional<Credentials> credentials_of_holder(const std::string& database) {
  const int fd = ::open(database.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return std::nullopt;
  struct flock lock{};
  lock.l_type = F_WRLCK;
  const bool is_held = ::fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
  ::close(fd);
  return is_held ? credentials_of_process(std::to_string(lock.l_pid)) : std::nullopt;
}

Credentials credentials_of_caller() {
  return credentials_of_process("self").value_or(
      Credentials{.user = ::geteuid(), .groups = {::getegid()}});
}

Credentials credentials_of_owner(const struct stat& file) {
  if (file.st_uid == ::geteuid()) return credentials_of_caller();
  // A container's user often has no account, and gets the volume's group when it starts.
  Credentials owner{.user = file.st_uid, .groups = {file.st_gid}};
  const auto account = account_of(file.st_uid);
  if (!account) return owner;
  int count = NGROUPS_MAX;
  std::vector<gid_t> groups(NGROUPS_MAX);
  if (::getgrouplist(account->name.c_str(), account->group, groups.data(), &count) >= 0) {
    owner.groups.insert(owner.groups.end(), groups.begin(), groups.begin() + count);
  }
  return owner;
}

/// By the file's mode. An access control list may allow more, so it counts as permission.
bool may_write(const Credentials& agent, const std::string& path) {
  struct stat file{};
  if (agent.user == 0 || ::stat(path.c_str(), &file) != 0) return true;
  const mode_t needed = S_IROTH | S_IWOTH | (S_ISDIR(file.st_mode) ? S_IXOTH : 0);
  if (file.st_uid == agent.user) return ((file.st_mode >> 6U) & needed) == needed;
  if (::getxattr(path.c_str(), "system.posix_acl_access", nullptr, 0) > 0) return true;
  const bool is_in_group = std::ranges::find(agent.groups, file.st_gid) != agent.groups.end();
  return ((file.st_mode >> (is_in_group ? 3U : 0U)) & needed) == needed;
}

/// Other files, such as a volume's lost+found, are not the agent's concern.
std::string first_denied(const Credentials& agent, const std::string& directory) {
  if (!may_write(agent, directory)) return directory;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
    const std::string name = entry.path().filename();
    const bool is_own =
        name.starts_with("rollcall.db") || name.starts_with("raft.db") || name == "rollcall.lock";
    if (is_own && !may_write(agent, entry.path())) return entry.path();
  }
  return {};
}

/// The marks are those of runtime::DamageMark.
std::string first_damaged(const std::string& directory) {
  for (const char* const name : {"/rollcall.db", "/raft.db"}) {
    std::string database = directory + name;
    const std::string mark = database + ".damaged";
    if (::access(mark.c_str(), F_OK) == 0 && ::access(database.c_str(), F_OK) == 0) return database;
  }
  return {};
}

}  // namespace

Credentials agent_credentials(const std::string& directory, AgentRuns runs) {
  struct stat found{};
  if (::stat(directory.c_str(), &found) != 0) return credentials_of_caller();
  const std::string database = directory + "/rollcall.db";
  if (auto holder = credentials_of_holder(database)) return *holder;
  if (found.st_uid != 0) return credentials_of_owner(found);
  struct stat file{};
  if (::stat(database.c_str(), &file) == 0) return credentials_of_owner(file);
  return runs == AgentRuns::yes ? credentials_of_owner(found) : credentials_of_caller();
}

DirectoryFacts look_at_directory(const std::string& path, const Credentials& agent) {
  DirectoryFacts facts{.path = path};
  if (path.empty()) return facts;
  const auto account = account_of(agent.user);
  facts.user = account ? account->name : std::to_string(agent.user);
  struct stat found{};
  if (::stat(path.c_str(), &found) != 0) {
    facts.trouble = std::generic_category().message(errno);
  } else if (!S_ISDIR(found.st_mode)) {
    facts.trouble = "is not a directory";
  } else if (::access(path.c_str(), W_OK) != 0 && errno == EROFS) {
    facts.trouble = "is on a read-only disk";
  }
  if (!facts.trouble.empty()) return facts;
  facts.denied = first_denied(agent, path);
  facts.damaged = first_damaged(path);
  struct statvfs disk{};
  if (::statvfs(path.c_str(), &disk) == 0) facts.free_bytes = disk.f_bavail * disk.f_frsize;
  return facts;
}

}  // namespace rollcall::cli::doctor
