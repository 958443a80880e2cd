// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <unistd.h>

#include "system/os/unique_fd.hpp"

namespace rollcall::os {

/// These numbers are the same on all processors. Older system headers lack their names.
inline constexpr long pidfd_send_signal_call = 424;
inline constexpr long pidfd_open_call = 434;

/// Not open if there is no such process, before Linux 5.3, or if a seccomp profile forbids it.
inline UniqueFd open_pidfd(pid_t pid) {
  return UniqueFd(static_cast<int>(::syscall(pidfd_open_call, pid, 0)));
}

/// Sends a signal through a pidfd, or through a process's directory in /proc. Returns false and
/// sets errno if that fails.
inline bool signal_pidfd(int pidfd, int signal) {
  return ::syscall(pidfd_send_signal_call, pidfd, signal, nullptr, 0) == 0;
}

}  // namespace rollcall::os
