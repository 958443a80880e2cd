// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead_guardian.hpp"

#include <array>
#include <cerrno>

#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/lead/group_lead_guard.hpp"

namespace rollcall::cli {
namespace {

void tell_guard(int line, GuardOrder order) {
  // A guardian that is gone is noticed by report().
  static_cast<void>(send(line, &order, sizeof order, MSG_NOSIGNAL | MSG_DONTWAIT));
}

/// The first is this process's; -1 with errno if there are none.
std::array<int, 2> line_ends() {
  std::array<int, 2> ends{-1, -1};
  static_cast<void>(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()));
  return ends;
}

}  // namespace

Guardian::Guardian(const GuardianPlan& plan) : Guardian(plan, line_ends()) {}

Guardian::Guardian(const GuardianPlan& plan, std::array<int, 2> ends) : line_(ends[0]) {
  if (!line_.is_open()) {
    error_ = errno;
    return;
  }
  const pid_t job = getpgrp();
  pid_ = fork();
  if (pid_ < 0) error_ = errno;
  if (pid_ == 0) {
    line_.reset();
    stand_guard(plan, ends[1], job);
  }
  // Here too: whoever is first, it is done before either goes on.
  if (pid_ > 0) setpgid(pid_, pid_);
  close(ends[1]);
}

Guardian::~Guardian() {
  witness(0);  // this process has seen to the lease
  line_.reset();
  while (pid_ > 0 && waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

void Guardian::hold_until(LeaseClock::time_point end) {
  if (end == held_until_) return;
  held_until_ = end;
  tell_guard(line_.get(),
             {.kind = GuardOrder::Kind::hold, .value = end.time_since_epoch().count()});
}

void Guardian::witness(std::uint64_t incarnation) {
  tell_guard(line_.get(),
             {.kind = GuardOrder::Kind::witness, .value = static_cast<std::int64_t>(incarnation)});
}

void Guardian::run(std::uint64_t view) {
  tell_guard(line_.get(),
             {.kind = GuardOrder::Kind::run, .value = static_cast<std::int64_t>(view)});
}

void Guardian::signal(int number) {
  tell_guard(line_.get(), {.kind = GuardOrder::Kind::signal, .value = number});
}

void Guardian::resume() {
  tell_guard(line_.get(), {.kind = GuardOrder::Kind::resume});
}

void Guardian::end() {
  tell_guard(line_.get(), {.kind = GuardOrder::Kind::end});
}

void Guardian::kill() const {
  // The pid may be reused after reaping, so make sure that it is still a child's.
  siginfo_t child{};
  const auto id = static_cast<id_t>(pid_);
  if (pid_ > 0 && waitid(P_PID, id, &child, WEXITED | WNOHANG | WNOWAIT) == 0) {
    ::kill(pid_, SIGKILL);
  }
}

std::optional<GuardianReport> Guardian::report() {
  GuardianReport report;
  const ssize_t size = recv(line_.get(), &report, sizeof report, MSG_DONTWAIT);
  if (size == sizeof report) return report;
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return std::nullopt;
  // Its line is closed before its children get another parent; after this they have one.
  while (pid_ > 0 && waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  pid_ = -1;
  return GuardianReport{.kind = GuardianReport::Kind::lost, .status = 128 + SIGKILL};
}

}  // namespace rollcall::cli
