// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <expected>
#include <string>
#include <string_view>

namespace rollcall::agent {

/// Whether a handler's action is an http:// URL, and not a command line.
constexpr bool is_hook(std::string_view action) {
  return action.starts_with("http://");
}
/// What is wrong with a handler's action, if anything.
bool is_action(std::string_view action);

/// Posts JSON to the URL, and gives back the answer's body, or what went wrong.
///
/// Threads: any; waits, for longer than the timeout where a name server is silent.
std::expected<std::string, std::string> post_to_hook(const std::string& url,
                                                     const std::string& body,
                                                     std::chrono::milliseconds timeout);

}  // namespace rollcall::agent
