// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/client/agent_client.hpp"

namespace rollcall::cli {

/// A JSON object as lines of name and value, nested names joined by dots: whatever an agent of a
/// later version adds is shown too.
std::string properties_text(const terminal::Json& object);
void print_properties(const std::string& json);

/// Ends a command that shows all fields of its answer.
template <class T>
terminal::Outcome<terminal::ExitCode> present_properties(
    const AgentOptions& options, const terminal::Outcome<client::Answer<T>>& answer) {
  return present(options, answer, [](const client::Answer<T>& one) { print_properties(one.body); });
}

}  // namespace rollcall::cli
