// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "system/http/client.hpp"

/// Which agents the library and the commands refuse.
///
/// An answer that names its cluster comes from a supported agent. Of any other, only the status
/// tells the version. A client reads that before it starts a watch, and when a request is refused.
namespace rollcall::client {

/// Whether an agent may answer with this status because it lacks a path, a field or a feature.
bool may_be_due_to_version(unsigned status);
/// Names the agent and the step to take. `version` is left out unless it is too old.
std::string too_old_text(const http::ServerAddress& agent, std::string_view version);

}  // namespace rollcall::client
