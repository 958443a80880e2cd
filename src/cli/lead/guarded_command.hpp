// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <csignal>
#include <cstdint>
#include <memory>
#include <vector>

#include "cli/lead/group_lead.hpp"
#include "cli/lead/job_control.hpp"
#include "client/lease/guard.hpp"

namespace rollcall::cli {

/// The command of `group lead` under a lease::Guard. This adds job control, and a release by the
/// guard if `group lead` is killed, which works with any agent on any host.
///
/// Order:   SIGCHLD announces each change of is_over() and take_suspension(); call reap() then.
/// Errors:  the constructor throws std::system_error if the guard cannot be forked.
/// Threads: made before any other is started.
class GuardedCommand final : private lease::GuardExtension {
 public:
  /// The command finds the signals of `blocked` blocked.
  GuardedCommand(const LeadPlan& plan, const sigset_t& blocked);
  /// Waits until nothing is left of the command.
  ~GuardedCommand() override;

  [[nodiscard]] lease::Guard& guard() { return guard_; }
  /// Names the lease that the guard ends if this process dies; 0 if there is none.
  void set_incarnation(std::uint64_t incarnation) { shared_->incarnation = incarnation; }

  /// To the command and everything that stayed in its process group.
  void signal(int number);
  /// True once each time that the terminal has stopped the command. It then waits for resume().
  bool take_suspension() { return shared_->job_control.take_suspension(); }
  void resume();

  /// Reaps all children that have ended. As the first process of a container, or in the place of a
  /// shell, this one has some that it did not start.
  void reap();
  /// Whether the guard has finished or was killed.
  [[nodiscard]] bool is_over() const { return pid_ < 0 || guard_.has_finished(); }
  /// For a guard that was stopped, and so does not do its work.
  void kill_guard() const;
  /// After the guard was killed: kills what this process has inherited from it, and waits for that.
  void kill_orphans();

 private:
  struct Shared {
    JobControl job_control;
    std::atomic<std::uint64_t> incarnation = 0;
  };

  [[noreturn]] void run_in_child(const sigset_t& blocked);

  void on_wakeup(pid_t job) override { shared_->job_control.deliver_requests(job); }
  void on_job_suspended(pid_t job, int signal) override;
  void on_job_reaped() override { shared_->job_control.return_terminal(); }
  void on_holder_died() override;

  const LeadPlan& plan_;
  std::shared_ptr<Shared> shared_ = lease::make_fork_shared<Shared>();
  lease::Guard guard_;
  std::vector<pid_t> others_;  // children that were there before
  pid_t pid_ = -1;             // of the guard, until it is reaped
};

}  // namespace rollcall::cli
