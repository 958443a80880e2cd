// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/job_control.hpp"

#include <bit>
#include <csignal>

namespace rollcall::cli {

void JobControl::deliver_requests(pid_t command) {
  for (std::uint32_t left = signals_.exchange(0); left != 0; left &= left - 1) {
    ::kill(-command, std::countr_zero(left));
  }
  if (!should_resume_.exchange(false)) return;
  lend_terminal(command);
  ::kill(-command, SIGCONT);
}

bool JobControl::on_suspended(pid_t command, int signal) {
  if (signal == SIGSTOP || ::isatty(STDIN_FILENO) == 0) return false;
  if (signal != SIGTSTP && lend_terminal(command)) {
    ::kill(-command, SIGCONT);
    return false;
  }
  return_terminal();
  is_suspended_ = true;
  return true;
}

bool JobControl::lend_terminal(pid_t command) {
  if (has_lent_terminal_ || ::tcgetpgrp(STDIN_FILENO) != shell_job_) return false;
  has_lent_terminal_ = true;  // first, because the command may be killed right after the change
  return has_lent_terminal_ = ::tcsetpgrp(STDIN_FILENO, command) == 0;
}

void JobControl::return_terminal() {
  if (has_lent_terminal_.exchange(false)) ::tcsetpgrp(STDIN_FILENO, shell_job_);
}

}  // namespace rollcall::cli
