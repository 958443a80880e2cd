// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace rollcall::io {

/// Of what a command writes, where nothing else is said.
inline constexpr std::size_t output_bytes_max = 4096;

/// The most that CommandPlan::grace can delay a stop.
inline constexpr Duration stop_grace_max = std::chrono::seconds(1);

struct CommandPlan {
  enum class ErrorOutput : std::uint8_t { merged, separate };
  /// What happens when a background child writes after the command has exited.
  enum class LateOutput : std::uint8_t { broken_pipe, discarded };

  /// As /bin/sh -c takes it.
  std::string line;
  /// It is killed when it takes longer, with all that it has started.
  Duration timeout{};
  /// What it reads from its standard input.
  std::string input = {};
  /// How much of its output is kept.
  std::size_t output_max = output_bytes_max;
  /// Each is "NAME=value", and replaces an inherited variable of that name.
  std::vector<std::string> variables = {};
  /// The time between SIGTERM and SIGKILL. With zero, it gets only SIGKILL.
  Duration grace{};
  ErrorOutput error_output = ErrorOutput::merged;
  LateOutput late_output = LateOutput::broken_pipe;
};

struct CommandResult {
  /// Nothing: it came to no end of its own, or could not be started.
  std::optional<int> exit_code = {};
  /// The first CommandPlan::output_max bytes that it wrote to either output; without an exit code,
  /// why.
  std::string output = {};
  /// With ErrorOutput::separate, the first output_bytes_max bytes of standard error are here
  /// instead.
  std::string error_output = {};
};

/// Runs a command line in its own process group, and waits until it exits. It inherits the
/// environment except for ROLLCALL_KEY, because the output of checks and handlers is published,
/// and NOTIFY_SOCKET, which is the agent's own.
///
/// Errors: none; the result says what went wrong.
/// Limits: output beyond CommandPlan::output_max is read and dropped. `stop` is a descriptor that
///         becomes readable when the command must end before its timeout.
CommandResult run_command(const CommandPlan& plan, int stop);

}  // namespace rollcall::io
