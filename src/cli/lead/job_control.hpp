// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>

#include <sys/types.h>
#include <unistd.h>

namespace rollcall::cli {

/// Passes signals and the terminal between `group lead`, whose process group the shell knows, and
/// the command, which has a process group of its own.
///
/// It lies in memory that `group lead` shares with its guard. Only the guard signals the command,
/// because the pid may be reused after reaping.
class JobControl {
 public:
  // --- In `group lead`; a request takes effect when the guard wakes up ---------------------------

  void request_signal(int number) { signals_ |= std::uint32_t{1} << number; }
  void request_resume() { should_resume_ = true; }
  /// True once each time that the terminal has stopped the command.
  bool take_suspension() { return is_suspended_.exchange(false); }

  // --- In the guard or the command, with SIGTTOU blocked -----------------------------------------

  void deliver_requests(pid_t command);
  /// Returns whether the shell must see its job stopped. A command that only wanted the terminal
  /// gets it instead, if the job is in the foreground by now.
  bool on_suspended(pid_t command, int signal);
  /// Puts the command into the foreground if its job is there. Returns whether it did.
  bool lend_terminal(pid_t command);
  /// Does nothing unless the command has it.
  void return_terminal();

 private:
  pid_t shell_job_ = ::getpgrp();
  std::atomic<std::uint32_t> signals_ = 0;  // a bit for each standard signal
  std::atomic<bool> should_resume_ = false;
  std::atomic<bool> is_suspended_ = false;
  std::atomic<bool> has_lent_terminal_ = false;
};

}  // namespace rollcall::cli
