// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/schema/settings.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::agent {

inline constexpr const char* key_file_query = "rollcall-key-file";

/// Answers key_file_query with how the key file differs from the keys in use, as the rest of a
/// sentence that starts with "its key file". The answer is empty if it does not. It names keys by
/// id only.
///
/// Threads: one that reads the file, from the first query on.
[[nodiscard]] Subscription answer_key_file_checks(const schema::Settings& settings, Agent& agent);

}  // namespace rollcall::agent
