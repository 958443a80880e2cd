// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace rollcall {

/// The kernel does not say which of these limits refused a thread or a process.
inline constexpr const char* thread_limit_text =
    "this process cannot start another thread; raise 'ulimit -u', TasksMax= (systemd) or "
    "the container's pids limit, or 'ulimit -v' if that is set";

}  // namespace rollcall
