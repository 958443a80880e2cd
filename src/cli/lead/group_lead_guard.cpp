// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead_guard.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <optional>
#include <sstream>
#include <string>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/lead/child_command.hpp"
#include "cli/lead/descendants.hpp"
#include "launcher/process.hpp"
#include "launcher/system.hpp"
#include "os/spawn.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

/// Between two looks for processes that are to be killed, should no SIGCHLD tell of one.
constexpr auto kill_pause = 10ms;
/// Shown by ps(1). Whoever ends all processes named "rollcall" does not mean this one.
constexpr const char* guard_name = "lease-guard";

/// Puts another command line in the place of this process's own, where it is shown from.
void rename_process() {
  prctl(PR_SET_NAME, guard_name);
  constexpr int arguments_field = 48;
  std::istringstream fields = launcher::stat_fields("self", arguments_field);
  off_t begin = 0;
  off_t end = 0;
  fields >> begin >> end;
  if (!fields || end <= begin) return;
  std::string line = guard_name;
  line.resize(static_cast<std::size_t>(end - begin), '\0');
  line.back() = '\0';
  const launcher::Descriptor memory(open("/proc/self/mem", O_WRONLY | O_CLOEXEC));
  // Where that is refused, it keeps the name of the command.
  [[maybe_unused]] const ssize_t written = pwrite(memory.get(), line.data(), line.size(), begin);
}

class Guard {
 public:
  Guard(const GuardianPlan& plan, int line, pid_t job)
      : plan_(plan),
        job_(job),
        line_(line),
        timer_(timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC)) {}

  [[noreturn]] void run() {
    for (;;) {
      reap();
      keep_time();
      hear();
      if (stage_ != Stage::waiting) tend();
      pause();
    }
  }

 private:
  enum class Stage : std::uint8_t {
    waiting,  // for the word to start the command
    running,
    ending,  // SIGTERM was sent
    killing
  };

  [[nodiscard]] LeaseClock::time_point term_at() const { return gone_by_ - plan_.grace; }

  /// Before any order is obeyed: one that comes after the time was over comes too late.
  void keep_time() {
    const auto now = LeaseClock::now();
    if (stage_ == Stage::running && !status_ && now >= term_at()) {
      is_late_ = true;
      end();
    }
    if (stage_ == Stage::ending && now >= kill_at_) stage_ = Stage::killing;
  }

  void hear() {
    GuardOrder order;
    while (line_.is_open()) {
      const ssize_t size = recv(line_.get(), &order, sizeof order, MSG_DONTWAIT);
      if (size == sizeof order) {
        obey(order);
        continue;
      }
      if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
      // Nobody renews the lease any more.
      line_.reset();
      if (stage_ == Stage::waiting) finish();
      end();
    }
  }

  void obey(GuardOrder order) {
    switch (order.kind) {
      case GuardOrder::Kind::hold:
        gone_by_ = LeaseClock::time_point(std::chrono::nanoseconds(order.value));
        return;
      case GuardOrder::Kind::witness:
        incarnation_ = static_cast<std::uint64_t>(order.value);
        return;
      case GuardOrder::Kind::run:
        return start(order.value);
      case GuardOrder::Kind::signal:
        if (command_ && !status_) command_->signal(static_cast<int>(order.value));
        return;
      case GuardOrder::Kind::resume:
        if (command_ && !status_) go_on();
        return;
      case GuardOrder::Kind::end:
        return end();
    }
  }

  void start(std::int64_t view) {
    if (stage_ != Stage::waiting) return;
    if (LeaseClock::now() >= term_at()) leave({.kind = GuardianReport::Kind::timed_out});
    const auto started = ChildCommand::start(plan_, view, job_);
    if (!started) leave({.kind = GuardianReport::Kind::failed, .status = started.error()});
    command_ = *started;
    stage_ = Stage::running;
  }

  void end() {
    if (stage_ != Stage::running) return;
    stage_ = Stage::ending;
    kill_at_ = std::min(LeaseClock::now() + plan_.grace, gone_by_);
    // The group first, at one stroke; a process that it forks meanwhile gets the signal too.
    if (!status_) {
      command_->signal(SIGTERM);
      command_->signal(SIGCONT);
    }
    terminate_descendants(status_ ? 0 : command_->pid());
  }

  /// Whether no child is left.
  bool reap() {
    for (;;) {
      int status = 0;
      const pid_t pid = waitpid(-1, &status, WNOHANG | WUNTRACED | __WALL);
      if (pid == 0) return false;
      if (pid < 0) return errno == ECHILD;
      if (!command_ || status_ || pid != command_->pid()) continue;
      if (WIFSTOPPED(status)) {
        stopped(WSTOPSIG(status));
        continue;
      }
      status_ = os::exit_code_of(status);
      command_->return_terminal();
    }
  }

  /// Once the command runs, or should be gone.
  void tend() {
    if (reap()) {
      using Kind = GuardianReport::Kind;
      leave({.kind = is_late_ ? Kind::timed_out : Kind::ended, .status = status_.value_or(0)});
    }
    if (status_) end();  // what it started and left behind
    if (stage_ != Stage::killing) return;
    if (!status_) command_->signal(SIGKILL);
    kill_children();
  }

  /// Job control: the shell has to see its job stopped. A command that only wanted the terminal
  /// gets it, if the job was put into the foreground meanwhile.
  void stopped(int signal) {
    if (stage_ != Stage::running || signal == SIGSTOP || isatty(STDIN_FILENO) == 0) return;
    if (signal != SIGTSTP && !command_->has_terminal() && command_->lend_terminal()) {
      command_->signal(SIGCONT);
      return;
    }
    command_->return_terminal();
    tell({.kind = GuardianReport::Kind::stopped, .status = signal});
  }

  void go_on() {
    command_->lend_terminal();
    command_->signal(SIGCONT);
  }

  void tell(GuardianReport report) const {
    if (line_.is_open()) {
      static_cast<void>(send(line_.get(), &report, sizeof report, MSG_NOSIGNAL | MSG_DONTWAIT));
    }
  }
  /// Nothing is left of the command. `group lead` may still be killed before it leaves its group.
  [[noreturn]] void leave(GuardianReport report) {
    tell(report);
    GuardOrder order;
    while (line_.is_open() && recv(line_.get(), &order, sizeof order, 0) == sizeof order) {
      if (order.kind == GuardOrder::Kind::witness) {
        incarnation_ = static_cast<std::uint64_t>(order.value);
      }
    }
    finish();
  }

  [[noreturn]] void finish() const {
    if (incarnation_ != 0) plan_.end_lease(incarnation_);
    _exit(0);
  }

  /// Until an order, the end of a child, or the next moment at which there is something to do. The
  /// time that the host sleeps counts.
  void pause() const {
    LeaseClock::time_point next;  // none
    if (stage_ == Stage::running) next = term_at();
    if (stage_ == Stage::ending) next = kill_at_;
    if (stage_ == Stage::killing) next = LeaseClock::now() + kill_pause;
    const auto since = next.time_since_epoch();
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(since);
    const itimerspec time{
        .it_interval = {},
        .it_value = {.tv_sec = seconds.count(), .tv_nsec = (since - seconds).count()}};
    timerfd_settime(timer_.get(), TFD_TIMER_ABSTIME, &time, nullptr);
    std::array<pollfd, 2> both{{{.fd = line_.get(), .events = POLLIN, .revents = 0},
                                {.fd = timer_.get(), .events = POLLIN, .revents = 0}}};
    sigset_t but_children;
    sigfillset(&but_children);
    sigdelset(&but_children, SIGCHLD);
    ppoll(both.data(), both.size(), nullptr, &but_children);
  }

  const GuardianPlan& plan_;
  pid_t job_;
  launcher::Descriptor line_;  // closed: `group lead` is gone
  launcher::Descriptor timer_;
  Stage stage_ = Stage::waiting;
  LeaseClock::time_point gone_by_;
  LeaseClock::time_point kill_at_;  // when ending
  bool is_late_ = false;
  std::uint64_t incarnation_ = 0;
  std::optional<ChildCommand> command_;
  std::optional<int> status_;  // of the command, once it has ended
};

}  // namespace

void stand_guard(const GuardianPlan& plan, int line, pid_t job) {
  setpgid(0, 0);
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, nullptr);
  std::signal(SIGCHLD, [](int) {});  // it only has to end a pause
  adopt_orphans();
  rename_process();
  Guard(plan, line, job).run();
}

}  // namespace rollcall::cli
