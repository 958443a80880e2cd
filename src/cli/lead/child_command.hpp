// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>

#include <sys/types.h>

#include "cli/lead/group_lead_guardian.hpp"

namespace rollcall::cli {

/// A command in a process group of its own, so that a signal reaches everything that stayed in it.
/// It is killed when the process that started it ends.
///
/// Threads: one, with SIGTTOU blocked: the terminal would stop it otherwise.
class ChildCommand {
 public:
  /// `job` is the process group that a shell knows; the command takes its place at the terminal.
  ///
  /// Errors: errno; nothing was started. A program that cannot be run is not an error here: the
  ///         child says so on stderr, and exits with 127 or 126, as in a shell.
  static std::expected<ChildCommand, int> start(const GuardianPlan& plan, std::int64_t view,
                                                pid_t job);

  [[nodiscard]] pid_t pid() const { return pid_; }
  /// To the command and everything that stayed in its group. Not after it has been waited for: the
  /// number may be another's then.
  void signal(int number) const;

  [[nodiscard]] bool has_terminal() const { return has_terminal_; }
  /// Puts the command into the foreground if its job is there. Whether it is there now.
  bool lend_terminal();
  /// Gives the terminal back to the job, if the command has it.
  void return_terminal();

 private:
  ChildCommand(pid_t pid, pid_t job, bool has_terminal)
      : pid_(pid),
        job_(job),
        has_terminal_(has_terminal) {}

  pid_t pid_;
  pid_t job_;
  bool has_terminal_;
};

}  // namespace rollcall::cli
