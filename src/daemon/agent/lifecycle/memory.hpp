// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace rollcall::agent {

/// Makes the allocator prefer little memory to many threads. Call before any thread starts.
void prefer_little_memory();

/// Gives the free pages of the heap back to the system: a moment with many members or clients
/// leaves more of them than the allocator gives back by itself.
///
/// Threads: any; others that allocate wait, for a millisecond or so.
void release_free_memory();

}  // namespace rollcall::agent
