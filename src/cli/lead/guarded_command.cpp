// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/guarded_command.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <thread>

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/leading.hpp"
#include "cli/launcher/process.hpp"
#include "client/lease/children.hpp"
#include "system/os/spawn.hpp"

namespace rollcall::cli {
namespace {

/// Between two searches for what a killed guard has left behind.
constexpr auto orphan_pause = std::chrono::milliseconds(10);

std::vector<pid_t> own_children() {
  if (auto listed = lease::listed_children()) return *std::move(listed);
  if (!os::is_proc_ours()) return {};
  std::vector<pid_t> children = launcher::all_pids();
  std::erase_if(children, [](pid_t pid) {
    return os::read_stat(pid).value_or(os::ProcStat()).parent != ::getpid();
  });
  return children;
}

}  // namespace

GuardedCommand::GuardedCommand(const LeadPlan& plan, const sigset_t& blocked)
    : plan_(plan),
      guard_(plan.place.group, plan.place.id, plan.grace, this),
      others_(own_children()) {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  pid_ = ::fork();
  if (pid_ < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (pid_ == 0) run_in_child(blocked);
  ::setpgid(pid_, pid_);  // in both, because either may run first
}

GuardedCommand::~GuardedCommand() {
  guard_.dismiss();
  if (pid_ > 0) os::wait_for_exit(pid_);
}

// --- In `group lead` -----------------------------------------------------------------------------

void GuardedCommand::signal(int number) {
  shared_->job_control.request_signal(number);
  guard_.wake();
}

void GuardedCommand::resume() {
  shared_->job_control.request_resume();
  guard_.wake();
}

void GuardedCommand::reap() {
  for (pid_t ended = 0; (ended = ::waitpid(-1, nullptr, WNOHANG | __WALL)) > 0;) {
    if (ended == pid_) pid_ = -1;
    std::erase(others_, ended);
  }
}

void GuardedCommand::kill_guard() const {
  if (pid_ > 0) ::kill(pid_, SIGKILL);
}

/// It takes a round for each generation.
void GuardedCommand::kill_orphans() {
  for (;;) {
    std::vector<pid_t> orphans = own_children();
    std::erase_if(orphans, [this](pid_t pid) { return std::ranges::count(others_, pid) > 0; });
    if (orphans.empty()) return;
    for (const pid_t pid : orphans) ::kill(pid, SIGKILL);
    std::this_thread::sleep_for(orphan_pause);
    reap();
  }
}

// --- In the guard --------------------------------------------------------------------------------

void GuardedCommand::run_in_child(const sigset_t& blocked) {
  sigset_t all;
  sigfillset(&all);
  ::sigprocmask(SIG_SETMASK, &all, nullptr);
  guard_.enter();  // returns in the command's process
  shared_->job_control.lend_terminal(::getpid());
  const std::vector<std::string> environment = guard_.job_environment();
  const char* const program = plan_.command.front().c_str();
  ::sigprocmask(SIG_SETMASK, &blocked, nullptr);
  ::execvpe(program, os::pointers_to(plan_.command).data(), os::pointers_to(environment).data());
  os::exit_unexecuted(program, errno);
}

void GuardedCommand::on_job_suspended(pid_t job, int signal) {
  if (shared_->job_control.on_suspended(job, signal)) ::kill(::getppid(), SIGCHLD);
}

/// If the release fails, the lease runs out.
void GuardedCommand::on_holder_died() {
  const std::uint64_t incarnation = shared_->incarnation;
  if (incarnation == 0) return;
  ::close(STDOUT_FILENO);  // a reader of the job's output must not wait for this
  ::close(STDERR_FILENO);
  const auto end = LeaseClock::now() + plan_.release_wait();
  for (; LeaseClock::now() < end; std::this_thread::sleep_for(LeaseTerms::claim_pause)) {
    const auto ended = give_up_place(plan_.agent, plan_.place, incarnation, ReleaseCause::expired);
    if (ended) return;
    if (ended.error().code != terminal::ExitCode::no_agent &&
        !may_be_granted_later(ended.error())) {
      return;
    }
  }
}

}  // namespace rollcall::cli
