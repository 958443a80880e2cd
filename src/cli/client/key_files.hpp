// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "cli/client/agent_client.hpp"

namespace rollcall::cli {

/// A sentence for each member whose key file differs from the keys that it uses, sorted. Members
/// that are older, embedded or silent are left out, and all are if the token may not send queries.
std::vector<std::string> differing_key_files(const AgentOptions& options);

}  // namespace rollcall::cli
