// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/child_command.hpp"

#include <csignal>
#include <string>
#include <utility>
#include <vector>

#include <unistd.h>

#include "os/spawn.hpp"

namespace rollcall::cli {
namespace {

bool is_in_foreground(pid_t job) {
  return isatty(STDIN_FILENO) == 1 && tcgetpgrp(STDIN_FILENO) == job;
}

}  // namespace

std::expected<ChildCommand, int> ChildCommand::start(const GuardianPlan& plan, std::int64_t view,
                                                     pid_t job) {
  std::vector<std::string> environment = plan.environment;
  environment.push_back("ROLLCALL_VIEW=" + std::to_string(view));
  const bool has_terminal = is_in_foreground(job);
  // The caller keeps the time of the lease, so it must not wait for an exec(2) that hangs.
  const auto child =
      os::spawn({.arguments = plan.command,
                 .environment = std::move(environment),
                 .group = has_terminal ? os::ProcessGroup::foreground : os::ProcessGroup::own,
                 .blocked_signals = plan.blocked,
                 .dies_with_parent = true,
                 .exec_failure = os::ExecFailure::printed});
  if (!child) return std::unexpected(child.error());
  return ChildCommand(*child, job, has_terminal);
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
