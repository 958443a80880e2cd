// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>

#include "http/event_stream.hpp"
#include "rollcall/groups.hpp"

namespace rollcall::agent {

/// "event: position", whenever the group has changed in a way that concerns this id. A slow
/// reader skips positions, and costs no memory.
std::unique_ptr<http::StreamSource> position_stream(Groups& groups, const std::string& group,
                                                    const std::string& id);

}  // namespace rollcall::agent
