// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/os/durable.hpp"

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <string>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "system/os/unique_fd.hpp"

namespace rollcall::os {
namespace {

std::error_code errno_unless(bool has_succeeded) {
  return has_succeeded ? std::error_code() : std::error_code(errno, std::generic_category());
}

/// A process may be allowed to write into a directory that it cannot open.
std::error_code sync_parent(const std::filesystem::path& path) {
  const std::error_code error = sync_path(path.has_parent_path() ? path.parent_path() : ".");
  return error == std::errc::permission_denied ? std::error_code() : error;
}

/// Several processes and threads may write the same file, such as agents that share a key file.
std::filesystem::path unused_draft_of(const std::filesystem::path& path) {
  static std::atomic<unsigned> count = 0;
  std::filesystem::path draft =
      path.string() + "." + std::to_string(::getpid()) + "-" + std::to_string(++count) + ".part";
  ::unlink(draft.c_str());  // a crashed process may have had the same pid
  return draft;
}

std::error_code write_draft(const std::filesystem::path& draft, std::string_view content,
                            mode_t mode) {
  const UniqueFd file(::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (!file.is_open()) return errno_unless(false);
  while (!content.empty()) {
    const ssize_t written = ::write(file.get(), content.data(), content.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return errno_unless(false);
    content.remove_prefix(static_cast<std::size_t>(written));
  }
  return errno_unless(::fsync(file.get()) == 0);
}

/// Some file systems lack the flag, and others lack hard links.
std::error_code rename_unless_present(const std::filesystem::path& from,
                                      const std::filesystem::path& to) {
  const bool is_renamed =
      ::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0 ||
      (errno == EINVAL && ::link(from.c_str(), to.c_str()) == 0 && ::unlink(from.c_str()) == 0);
  return is_renamed ? sync_parent(to) : errno_unless(false);
}

}  // namespace

std::error_code write_durably(const std::filesystem::path& path, std::string_view content,
                              mode_t mode, IfPresent if_present) {
  const std::filesystem::path draft = unused_draft_of(path);
  std::error_code error = write_draft(draft, content, mode);
  if (!error) {
    error = if_present == IfPresent::replace ? rename_durably(draft, path)
                                             : rename_unless_present(draft, path);
  }
  if (error) ::unlink(draft.c_str());
  return error;
}

std::error_code copy_durably(const std::filesystem::path& from, const std::filesystem::path& to) {
  const std::filesystem::path draft = unused_draft_of(to);
  std::error_code error;
  std::filesystem::copy_file(from, draft, error);
  if (!error) error = sync_path(draft);
  if (!error) error = rename_durably(draft, to);
  if (error) ::unlink(draft.c_str());
  return error;
}

std::error_code rename_durably(const std::filesystem::path& from, const std::filesystem::path& to) {
  std::error_code error = errno_unless(::rename(from.c_str(), to.c_str()) == 0);
  if (!error) error = sync_parent(to);
  if (!error && from.parent_path() != to.parent_path()) error = sync_parent(from);
  return error;
}

std::error_code create_directories_durably(const std::filesystem::path& path, mode_t mode) {
  const std::filesystem::path last = path.has_filename() ? path : path.parent_path();
  std::filesystem::path next;
  for (const std::filesystem::path& part : last) {
    next /= part;
    std::error_code error = errno_unless(::mkdir(next.c_str(), next == last ? mode : 0777) == 0);
    std::error_code unknown;
    if (error && std::filesystem::is_directory(next, unknown)) continue;
    if (error == std::errc::file_exists) return make_error_code(std::errc::not_a_directory);
    if (!error) error = sync_parent(next);
    if (error) return error;
  }
  return {};
}

std::error_code sync_path(const std::filesystem::path& path) {
  const UniqueFd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  // EINVAL comes from a file system that cannot sync directories.
  return errno_unless(file.is_open() && (::fsync(file.get()) == 0 || errno == EINVAL));
}

}  // namespace rollcall::os
