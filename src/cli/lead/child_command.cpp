// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/child_command.hpp"

#include <cerrno>
#include <cstring>

#include <sys/prctl.h>
#include <unistd.h>

#include "launcher/system.hpp"

namespace rollcall::cli {
namespace {

bool is_in_foreground(pid_t job) {
  return isatty(STDIN_FILENO) == 1 && tcgetpgrp(STDIN_FILENO) == job;
}

/// What the child needs, as memory that it need not allocate.
struct ExecPlan {
  const std::vector<char*>& words;
  const std::vector<char*>& environment;
  const sigset_t& blocked;
  bool has_terminal;
  pid_t parent;
};

/// In the child: only what may be called between fork and exec.
[[noreturn]] void become(const ExecPlan& plan) {
  setpgid(0, 0);
  if (plan.has_terminal) tcsetpgrp(STDIN_FILENO, getpid());
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != plan.parent) _exit(127);  // it has gone already
  sigprocmask(SIG_SETMASK, &plan.blocked, nullptr);
  environ = const_cast<char**>(plan.environment.data());
  const char* const program = plan.words[0];
  execvp(program, plan.words.data());
  const int error = errno;
  const char* const why = error == ENOENT ? ": no such command\n" : ": cannot be run\n";
  [[maybe_unused]] ssize_t written = write(STDERR_FILENO, program, std::strlen(program));
  written = write(STDERR_FILENO, why, std::strlen(why));
  _exit(error == ENOENT ? 127 : 126);
}

}  // namespace

std::expected<ChildCommand, int> ChildCommand::start(const CommandPlan& plan) {
  const std::vector<char*> words = launcher::pointers(plan.words);
  const std::vector<char*> environment = launcher::pointers(plan.environment);
  const bool has_terminal = is_in_foreground(plan.job);
  const pid_t parent = getpid();
  const pid_t pid = fork();
  if (pid < 0) return std::unexpected(errno);
  if (pid == 0) become({words, environment, plan.blocked, has_terminal, parent});
  // Here too: whoever is first, it is done before either goes on.
  setpgid(pid, pid);
  return ChildCommand(pid, plan.job, has_terminal);
}

void ChildCommand::signal(int number) const {
  kill(-pid_, number);
}

bool ChildCommand::lend_terminal() {
  if (!has_terminal_ && is_in_foreground(job_)) {
    has_terminal_ = tcsetpgrp(STDIN_FILENO, pid_) == 0;
  }
  return has_terminal_;
}

void ChildCommand::return_terminal() {
  if (has_terminal_) tcsetpgrp(STDIN_FILENO, job_);
  has_terminal_ = false;
}

}  // namespace rollcall::cli
