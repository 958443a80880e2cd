// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

/// What glibc offers only since 2.32 or 2.34, for builds with versions back to 2.28.
namespace rollcall::os {

/// fork(2) without the handlers of pthread_atfork(3). The child may make only async-signal-safe
/// calls.
pid_t fork_without_handlers();

/// Closes this descriptor and all higher ones. It is safe between fork(2) and exec.
void close_from(int lowest);

/// The text of an errno(3). It is safe between fork(2) and exec.
const char* describe_errno(int error);

/// A signal's name without "SIG", such as "TERM"; null if it has none.
const char* signal_abbreviation(int signal);

}  // namespace rollcall::os
