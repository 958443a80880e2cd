// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cerrno>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "os/unique_fd.hpp"

/// Small things that every caller of the operating system needs.
namespace rollcall::launcher {

inline std::string error_text(int error) {
  return std::error_code(error, std::generic_category()).message();
}

/// Writes and flushes to disk, so that a rename cannot arrive there before the content. Says what
/// went wrong, in errno, if anything did. `if_there` is O_TRUNC or O_EXCL.
inline bool write_file(const std::filesystem::path& path, std::string_view text, int if_there,
                       mode_t mode) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | if_there, mode);
  if (file < 0) return false;
  const ssize_t written = ::write(file, text.data(), text.size());
  if (written >= 0 && written < static_cast<ssize_t>(text.size())) errno = ENOSPC;
  const bool whole = written == static_cast<ssize_t>(text.size()) && ::fsync(file) == 0;
  const int error = errno;
  const bool closed = ::close(file) == 0;
  if (!whole) errno = error;
  return closed && whole;
}

using Descriptor = os::UniqueFd;

}  // namespace rollcall::launcher
