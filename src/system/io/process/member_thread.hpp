// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace rollcall::io {

/// Whether this thread runs the gossip or the Raft of a member. Such a thread also runs callbacks
/// of the program. It must not wait for the cluster there, because the answer may depend on it.
inline thread_local bool is_member_thread = false;

}  // namespace rollcall::io
