// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include <sys/types.h>

/// Everything that the children of this process started, in whatever process group or session.
///
/// In a process with PR_SET_CHILD_SUBREAPER, whatever loses its parent becomes a child of this one.
/// So nothing gets away by forking twice, and when waitpid() knows no child, no descendant is left.
///
/// Errors: without a /proc of this process's own pid namespace nothing is found.
namespace rollcall::cli {

/// Keeps what loses its parent, from now on.
void adopt_orphans();

/// The children of the calling thread. None can be mistaken for another process before this one has
/// waited for it. Ended ones are among them until then.
std::vector<pid_t> own_children();

/// SIGKILL to every child but `spared`; whether there was any. What those started are children when
/// they have been waited for, so it takes as many calls as there are generations.
bool kill_children(const std::vector<pid_t>& spared = {});

/// SIGTERM to every descendant outside the process group, and SIGCONT, so that a stopped one can
/// act on it.
void terminate_descendants(pid_t outside_group);

}  // namespace rollcall::cli
