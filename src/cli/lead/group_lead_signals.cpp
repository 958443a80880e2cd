// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead_signals.hpp"

#include <algorithm>
#include <array>
#include <csignal>

#include <poll.h>
#include <sys/signalfd.h>
#include <unistd.h>

namespace rollcall::cli {
namespace {

constexpr std::array forwarded = {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2};

sigset_t awaited_signals() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : forwarded) sigaddset(&set, number);
  sigaddset(&set, SIGCHLD);
  sigaddset(&set, SIGRTMIN);
  return set;
}

int signal_queue() {
  const sigset_t set = awaited_signals();
  return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

}  // namespace

Signals::Signals() : queue_(signal_queue()) {
  // Where the parent ignored it, the kernel would tell nobody how a child ended.
  std::signal(SIGCHLD, SIG_DFL);
  // A nudge may still come when nobody waits for it any more.
  std::signal(SIGRTMIN, [](int) {});
  const sigset_t set = awaited_signals();
  pthread_sigmask(SIG_BLOCK, &set, &before_);
}

Signals::~Signals() {
  pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

std::optional<int> Signals::wait(LeaseClock::time_point until, int other) const {
  using namespace std::chrono_literals;
  const auto left = std::clamp<LeaseClock::duration>(until - LeaseClock::now(), 0ns, 1h);
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(left);
  const timespec time{.tv_sec = seconds.count(), .tv_nsec = (left - seconds).count()};
  std::array<pollfd, 2> both{{{.fd = queue_.get(), .events = POLLIN, .revents = 0},
                              {.fd = other, .events = POLLIN, .revents = 0}}};
  if (ppoll(both.data(), both.size(), &time, nullptr) <= 0) return std::nullopt;
  signalfd_siginfo signal{};
  if (read(queue_.get(), &signal, sizeof signal) != sizeof signal) return std::nullopt;
  return static_cast<int>(signal.ssi_signo);
}

bool Signals::is_forwarded(int number) {
  return std::ranges::find(forwarded, number) != forwarded.end();
}

void Signals::nudge() {
  kill(getpid(), SIGRTMIN);
}

}  // namespace rollcall::cli
