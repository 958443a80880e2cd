// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <nlohmann/json_fwd.hpp>

namespace rollcall::terminal {

/// JSON with its fields in the order in which they were added, or sent by an agent.
using Json = nlohmann::ordered_json;

/// Prints as text with indentation.
void print_json(const Json& json);

}  // namespace rollcall::terminal
