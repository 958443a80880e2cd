// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <csignal>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

/// Starts other programs, and waits for them.
namespace rollcall::os {

/// This program's environment, as "NAME=value".
std::vector<std::string> current_environment();

/// The texts as exec(3) wants them; they must outlive the list.
std::vector<char*> pointers_to(const std::vector<std::string>& texts);

/// In a child whose exec(3) has failed: says why, and exits with 127 or 126, as a shell does.
[[noreturn]] void exit_unexecuted(const char* program, int error);

/// In place of a descriptor in SpawnOptions.
inline constexpr int inherited_fd = -1;
inline constexpr int null_fd = -2;  // /dev/null

enum class ProcessGroup : std::uint8_t {
  inherited,
  own,
  session  // its own, in a new session without a terminal
};

enum class Isolation : std::uint8_t {
  none,
  full  // no descriptor above standard error, and no ignored or blocked signal, is inherited
};

/// What happens if the program cannot be executed.
enum class ExecFailure : std::uint8_t {
  returned,  // spawn() waits for exec(2), and returns its error
  printed    // spawn() does not wait; as in a shell, the child says why and exits with 127 or 126
};

struct SpawnOptions {
  /// The file to execute. If empty, the first argument is looked up in PATH of `environment`.
  std::string program = {};
  std::vector<std::string> arguments = {};
  std::vector<std::string> environment = current_environment();

  int input = inherited_fd;
  int output = inherited_fd;
  int error = inherited_fd;
  /// Stays open in the child under its number, even if it is close-on-exec. Not with isolation.
  std::optional<int> passed_fd = {};

  ProcessGroup group = ProcessGroup::inherited;
  Isolation isolation = Isolation::none;

  ExecFailure exec_failure = ExecFailure::returned;
  /// Called with the new process, which executes the program only once this has returned true. It
  /// exits if the caller exits first.
  std::function<bool(pid_t)> approve = {};
};

/// Starts a child process in the namespaces of the calling thread. The caller must reap it.
///
/// Errors:  a value of errno(3), ECANCELED if `approve` returned false. No child is left then.
/// Threads: any.
std::expected<pid_t, int> spawn(const SpawnOptions& options);

/// What a shell makes of a status of waitpid(2): the exit code, or 128 plus the fatal signal.
int exit_code_of(int wait_status);

/// Waits until the child has ended, and reaps it. Returns exit_code_of() its status.
int wait_for_exit(pid_t child);

}  // namespace rollcall::os
