// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cerrno>
#include <string>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "system/os/unique_fd.hpp"

/// Small things that every caller of the operating system needs.
namespace rollcall::launcher {

inline std::string error_text(int error) {
  return std::error_code(error, std::generic_category()).message();
}

using Descriptor = os::UniqueFd;

}  // namespace rollcall::launcher
