// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/allowed_logs.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <system_error>

#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/text.hpp"
#include "system/io/process/os_error.hpp"

namespace rollcall::agent {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view wildcards = "*?[\\";

/// Without links; empty if it is not there.
std::string real_path(const std::string& path) {
  const std::unique_ptr<char, decltype(&std::free)> real(::realpath(path.c_str(), nullptr),
                                                         &std::free);
  return real ? std::string(real.get()) : std::string();
}

std::string path_of(int fd) {
  std::array<char, PATH_MAX> path{};
  const std::string link = "/proc/self/fd/" + std::to_string(fd);
  const auto bytes = ::readlink(link.c_str(), path.data(), path.size());
  return bytes > 0 ? std::string(path.data(), static_cast<std::size_t>(bytes)) : std::string();
}

std::vector<std::string> matches_of(const std::string& pattern) {
  glob_t found{};
  std::vector<std::string> paths;
  if (::glob(pattern.c_str(), GLOB_NOSORT, nullptr, &found) == 0) {
    paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  }
  ::globfree(&found);
  return paths;
}

/// A pattern without a directory is one of names.
bool is_wanted(const std::string& path, const std::vector<std::string>& wanted) {
  const char* const name = path.c_str() + path.rfind('/') + 1;
  return wanted.empty() || std::ranges::any_of(wanted, [&](const std::string& one) {
           return ::fnmatch(one.c_str(), one.contains('/') ? path.c_str() : name, 0) == 0;
         });
}

/// Calls back for each file at or below the path, until it returns false. What vanishes meanwhile
/// is passed over; other errors of directories are noted.
template <class Callback>
void for_each_file(const std::string& path, std::vector<std::string>& notes, Callback callback) {
  std::error_code error;
  if (!fs::is_directory(path, error)) {
    static_cast<void>(callback(path));
    return;
  }
  std::vector<fs::path> directories = {path};
  while (!directories.empty()) {
    const fs::path directory = std::move(directories.back());
    directories.pop_back();
    auto entry = fs::directory_iterator(directory, error);
    for (; !error && entry != fs::directory_iterator(); entry.increment(error)) {
      std::error_code gone;
      const bool is_link = entry->is_symlink(gone);
      if (!is_link && entry->is_directory(gone)) {
        directories.push_back(entry->path());
      } else if (entry->is_regular_file(gone) && !callback(entry->path().string())) {
        return;
      }
    }
    if (error && error != std::errc::no_such_file_or_directory) {
      notes.push_back(directory.string() + ": " + error.message());
    }
  }
}

}  // namespace

AllowedLogs::AllowedLogs(const std::vector<std::string>& patterns) : patterns_(patterns) {
  for (std::string& pattern : patterns_) {
    // As fnmatch() sees them, "logs/" is not "logs".
    while (pattern.size() > 1 && pattern.ends_with('/')) pattern.pop_back();
    const std::size_t wildcard = pattern.find_first_of(wildcards);
    std::error_code unknown;
    if (wildcard == std::string::npos && fs::is_directory(pattern, unknown)) {
      rules_.push_back({.directory = real_path(pattern), .rest = {}});
      continue;
    }
    const std::size_t slash = pattern.rfind('/', wildcard);
    rules_.push_back(
        {.directory = real_path(pattern.substr(0, slash + 1)), .rest = pattern.substr(slash + 1)});
  }
  std::erase_if(rules_, [](const Rule& rule) { return rule.directory.empty(); });
}

bool AllowedLogs::allows(std::string_view path) const {
  return std::ranges::any_of(rules_, [path](const Rule& rule) {
    const std::string within = rule.directory == "/" ? "/" : rule.directory + "/";
    if (!path.starts_with(within)) return false;
    if (rule.rest.empty()) return true;
    // The file itself, or a directory that it is in.
    const std::string below(path.substr(within.size()));
    for (std::size_t end = below.size(); end != std::string::npos;
         end = end == 0 ? std::string::npos : below.rfind('/', end - 1)) {
      const std::string part = below.substr(0, end);
      if (::fnmatch(rule.rest.c_str(), part.c_str(), FNM_PATHNAME) == 0) return true;
    }
    return false;
  });
}

AllowedLogs::Files AllowedLogs::list(const std::vector<std::string>& wanted,
                                     const std::function<bool()>& goes_on) const {
  Files files;
  for (const std::string& pattern : patterns_) {
    for (const std::string& match : matches_of(pattern)) {
      for_each_file(match, files.notes, [&](const std::string& path) {
        if (files.paths.size() >= files_max) return !(files.is_cut = true);
        if (is_wanted(path, wanted)) files.paths.push_back(path);
        return goes_on();
      });
    }
  }
  std::ranges::sort(files.paths);
  const auto repeated = std::ranges::unique(files.paths);
  files.paths.erase(repeated.begin(), repeated.end());
  return files;
}

std::expected<OpenLog, std::string> AllowedLogs::open(const std::string& path) const {
  // Opened so, a pipe or device notices nothing.
  const io::UniqueFd place(::open(path.c_str(), O_PATH | O_CLOEXEC));
  if (!place.is_open()) return std::unexpected(io::os_text(errno));
  struct stat status{};
  if (::fstat(place.get(), &status) != 0) return std::unexpected(io::os_text(errno));
  if (!S_ISREG(status.st_mode)) return std::unexpected("is not a regular file");
  if (status.st_nlink == 0) return std::unexpected("was deleted");
  const std::string real = path_of(place.get());
  if (!allows(real)) {
    return std::unexpected("is a link to " + printable(real) +
                           ", which searchable-logs does not allow");
  }
  const std::string again = "/proc/self/fd/" + std::to_string(place.get());
  io::UniqueFd fd(::open(again.c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY));
  if (!fd.is_open()) return std::unexpected(io::os_text(errno));
  return OpenLog{.fd = std::move(fd),
                 .bytes = static_cast<std::uint64_t>(status.st_size),
                 .changed = LogTime(std::chrono::seconds(status.st_mtim.tv_sec + 1)),
                 .file = {status.st_dev, status.st_ino}};
}

}  // namespace rollcall::agent
