// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "base/time.hpp"

namespace rollcall::runtime {

/// Of what a command writes, where nothing else is said.
inline constexpr std::size_t output_bytes_max = 4096;

struct CommandPlan {
  /// As /bin/sh -c takes it.
  std::string line;
  /// It is killed when it takes longer, with all that it has started.
  Duration timeout{};
  /// What it reads from its standard input.
  std::string input = {};
  /// How much of its output is kept.
  std::size_t output_max = output_bytes_max;
};

struct CommandResult {
  /// Nothing: it came to no end of its own, or could not be started.
  std::optional<int> exit_code = {};
  /// The first CommandPlan::output_max bytes that it wrote to either output; without an exit code,
  /// why.
  std::string output = {};
};

/// Runs a command line in its own process group, and waits until it exits. It inherits the
/// environment except for ROLLCALL_KEY, because the output of checks and handlers is published,
/// and NOTIFY_SOCKET, which is the agent's own.
///
/// Errors: none; the result says what went wrong.
/// Limits: output beyond CommandPlan::output_max is read and dropped. `stop` is a descriptor that
///         becomes readable when the command must be killed immediately.
CommandResult run_command(const CommandPlan& plan, int stop);

}  // namespace rollcall::runtime
