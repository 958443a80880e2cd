// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <ctime>
#include <optional>
#include <string>

#include <sys/stat.h>

namespace rollcall::agent {

/// Tells a file that was written, replaced, or given other rights or another owner from the one
/// before.
struct FileVersion {
  timespec changed{};
  off_t size = 0;
  ino_t file = 0;

  bool operator==(const FileVersion& other) const {
    return changed.tv_sec == other.changed.tv_sec && changed.tv_nsec == other.changed.tv_nsec &&
           size == other.size && file == other.file;
  }
};

/// Nothing if there is none.
inline std::optional<FileVersion> version_of(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return std::nullopt;
  return FileVersion{.changed = status.st_ctim, .size = status.st_size, .file = status.st_ino};
}

}  // namespace rollcall::agent
