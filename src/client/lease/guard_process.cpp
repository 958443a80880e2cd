// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/guard_process.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <optional>

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/lease/guard_proc_fs.hpp"
#include "system/os/libc.hpp"
#include "system/os/unique_fd.hpp"

namespace rollcall::lease {
namespace {

std::atomic<int> guard_wakeup = -1;

class GuardProcess {
 public:
  explicit GuardProcess(const GuardPlan& plan) : plan_(plan), page_(*plan.page) {}

  /// Returns in the job.
  void start() {
    sigset_t all;
    sigset_t holder_mask;
    sigfillset(&all);
    ::sigprocmask(SIG_SETMASK, &all, &holder_mask);
    adopts_orphans_ = ::prctl(PR_SET_CHILD_SUBREAPER, 1) == 0;
    ::prctl(PR_SET_PDEATHSIG, SIGCHLD);
    page_.stage = Stage::running;
    wake_on_sigchld();

    // Only the holder's process group may read from its terminal, and gets Ctrl-C.
    if (extension_ == nullptr && ::getpgrp() != self_ && has_terminal()) {
      shared_group_ = ::getpgrp();
    }
    ::setpgid(0, 0);
    timer_ = ::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
    if (timer_ < 0 || ::pipe2(tripwire_.data(), O_CLOEXEC) != 0) finish(Stage::failed, errno);
    await_token();
    if (must_stop()) finish(Stage::stopped, 0);

    job_ = os::fork_without_handlers();
    if (job_ < 0) finish(Stage::failed, errno);
    ::setpgid(job_, shared_group_);  // in both, because either may run first
    if (job_ != 0) supervise();
    tie_job_to_guard();
    for (int number = 1; number < NSIG; ++number) {
      if (std::signal(number, SIG_DFL) == SIG_IGN) std::signal(number, SIG_IGN);
    }
    ::sigprocmask(SIG_SETMASK, &holder_mask, nullptr);
  }

 private:
  using Stage = GuardPage::Stage;
  /// Between two searches for processes that are to be killed.
  static constexpr Duration kill_interval = std::chrono::milliseconds(20);
  /// Most jobs end within this time, and a search through /proc would only delay the handover.
  static constexpr Duration search_delay = std::chrono::milliseconds(10);

  static constexpr LeaseClock::time_point no_timer{};

  /// So that killing the holder by name spares the guard.
  static void take_own_name() { rename_this_process("lease-guard"); }

  void await_token() const {
    if (page_.token != 0) return;  // this job may still need the holder's argv
    take_own_name();
    while (page_.token == 0 && !page_.should_stop && has_holder()) sleep_until(no_timer);
  }

  static bool has_terminal() {
    return os::UniqueFd(::open("/dev/tty", O_RDONLY | O_NONBLOCK | O_CLOEXEC)).is_open();
  }

  /// For kill(2): the job's process group, if it has its own.
  [[nodiscard]] pid_t target(pid_t job) const { return shared_group_ == 0 ? -job : job; }

  /// Only the guard keeps the tripwire open. When it dies, the end that closes first makes the
  /// kernel send the other end's signal. That kills the job's whole process group.
  void tie_job_to_guard() const {
    for (const int end : tripwire_) {
      ::fcntl(end, F_SETFL, O_ASYNC);  // first: gVisor signals a writable pipe's owner right here
      ::fcntl(end, F_SETSIG, SIGKILL);
      ::fcntl(end, F_SETOWN, target(::getpid()));
      ::close(end);
    }
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != self_) ::_exit(1);
  }

  [[noreturn]] void supervise() {
    take_own_name();
    if (extension_ == nullptr) close_other_descriptors();
    while (reap() && !status_ && !must_stop()) sleep_until(term_at());

    is_stopping_ = true;
    const Stage result = status_ ? Stage::ended : Stage::stopped;
    const auto kill_at = std::min(LeaseClock::now() + plan_.grace, page_.deadline.load());
    if (reap()) signal_all(SIGTERM);
    while (reap() && LeaseClock::now() < kill_at) sleep_until(kill_at);
    ::close(tripwire_[0]);  // reaches the group even without /proc, and after the job was reaped
    while (reap()) {
      signal_all(SIGKILL);
      sleep_until(LeaseClock::now() + kill_interval);
    }
    finish(result, status_.value_or(0));
  }

  void close_other_descriptors() const {
    const std::array kept{plan_.wakeup, plan_.tether, timer_, tripwire_[0], tripwire_[1]};
    const int highest = std::ranges::max(kept);
    for (int fd = 0; fd < highest; ++fd) {
      if (std::ranges::count(kept, fd) == 0) ::close(fd);
    }
    os::close_from(highest + 1);
  }

  void wake_on_sigchld() const {
    guard_wakeup = plan_.wakeup;
    std::signal(SIGCHLD, [](int) { ::eventfd_write(guard_wakeup, 1); });
    sigset_t others;
    sigfillset(&others);
    sigdelset(&others, SIGCHLD);
    ::sigprocmask(SIG_SETMASK, &others, nullptr);
  }

  [[nodiscard]] LeaseClock::time_point term_at() const {
    return page_.deadline.load() - plan_.grace;
  }

  [[nodiscard]] bool has_holder() const { return ::getppid() == plan_.holder; }

  [[nodiscard]] bool must_stop() const {
    return page_.should_stop || !has_holder() || LeaseClock::now() >= term_at();
  }

  /// Returns whether any child is left.
  bool reap() {
    for (;;) {
      int status = 0;
      const pid_t pid = ::waitpid(-1, &status, WNOHANG | WUNTRACED | __WALL);
      if (pid <= 0) return pid == 0;
      if (pid == job_ && !status_) on_job_status(status);
    }
  }

  void on_job_status(int status) {
    if (!WIFSTOPPED(status)) status_ = status;
    if (extension_ == nullptr) return;
    if (status_) {
      extension_->on_job_reaped();
    } else if (!is_stopping_) {
      extension_->on_job_suspended(job_, WSTOPSIG(status));
    }
  }

  void signal_all(int signal) {
    const pid_t job = status_ ? 0 : job_;                   // the pid may be reused after reaping
    if (!adopts_orphans_) signal_descendants(signal, job);  // while their parents still live
    if (job != 0) {
      const pid_t whom = ::getpgid(job) == job ? -job : job;
      ::kill(whom, signal);
      ::kill(whom, SIGCONT);
      const auto search_at = std::min(LeaseClock::now() + search_delay, page_.deadline.load());
      while (reap() && LeaseClock::now() < search_at) sleep_until(search_at);
    }
    if (adopts_orphans_ && reap()) signal_descendants(signal, job);
  }

  /// Or until the holder or a child has news. The time that the host sleeps counts.
  void sleep_until(LeaseClock::time_point time) const {
    if (extension_ != nullptr && job_ > 0 && !status_) extension_->on_wakeup(job_);
    const auto since = time.time_since_epoch();
    const auto seconds = std::chrono::floor<std::chrono::seconds>(since);
    const itimerspec setting{{}, {seconds.count(), (since - seconds).count()}};
    ::timerfd_settime(timer_, TFD_TIMER_ABSTIME, &setting, nullptr);
    std::array<pollfd, 2> both{{{plan_.wakeup, POLLIN, 0}, {timer_, POLLIN, 0}}};
    ::poll(both.data(), both.size(), -1);
    eventfd_t count = 0;
    ::eventfd_read(plan_.wakeup, &count);
  }

  [[noreturn]] void finish(Stage stage, int status) {
    page_.status = status;
    page_.stage = stage;
    ::close(plan_.tether);  // exiting would first free the copy of the holder's memory
    if (extension_ != nullptr) await_dismissal();
    ::_exit(0);
  }

  /// The holder may still be killed before it has released its lease.
  void await_dismissal() const {
    if (has_holder()) ::kill(plan_.holder, SIGCHLD);
    while (!page_.is_dismissed && has_holder()) sleep_until(no_timer);
    std::signal(SIGCHLD, SIG_DFL);  // so that it interrupts no call of the extension
    if (!page_.is_dismissed) extension_->on_holder_died();
  }

  const GuardPlan& plan_;
  GuardPage& page_;
  GuardExtension* extension_ = plan_.extension;
  pid_t self_ = ::getpid();
  pid_t job_ = 0;
  /// The holder's process group, if the job stays in it.
  pid_t shared_group_ = 0;
  /// Some versions of gVisor refuse that.
  bool adopts_orphans_ = false;
  int timer_ = -1;
  std::array<int, 2> tripwire_{};
  /// Of the job, once it has been reaped.
  std::optional<int> status_;
  bool is_stopping_ = false;
};

}  // namespace

void become_guard(const GuardPlan& plan) noexcept {
  GuardProcess(plan).start();
}

}  // namespace rollcall::lease
