// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <vector>

#include <signal.h>
#include <sys/types.h>

namespace rollcall::cli {

struct CommandPlan {
  /// The first is the program, found through PATH.
  std::vector<std::string> words;
  /// Complete, "NAME=value".
  std::vector<std::string> environment;
  /// The signals that the command finds blocked.
  sigset_t blocked{};
  /// The process group that a shell knows as its job. The command takes its place at the terminal.
  pid_t job = 0;
};

/// A command in a process group of its own, so that a signal reaches everything that stayed in it.
/// It is killed when the process that started it ends.
///
/// Threads: one, with SIGTTOU blocked: the terminal would stop it otherwise.
class ChildCommand {
 public:
  /// Errors: errno; nothing was started. A program that cannot be run is not an error here: the
  ///         child says so on stderr, and exits with 127 or 126, as in a shell.
  static std::expected<ChildCommand, int> start(const CommandPlan& plan);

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
