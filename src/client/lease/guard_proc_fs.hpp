// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

/// What a guard needs from /proc. Unlike os/proc.hpp, this is async-signal-safe.
namespace rollcall::lease {

/// Sends the signal, and SIGCONT, to all descendants of this process, except to the process `job`
/// and to the process group with that number. 0 spares none.
void signal_descendants(int signal, pid_t job) noexcept;

/// Replaces the name and command line that ps(1) and pkill(1) see.
void rename_this_process(const char* name) noexcept;

}  // namespace rollcall::lease
