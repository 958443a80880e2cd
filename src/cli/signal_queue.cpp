// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/signal_queue.hpp"

#include <algorithm>

#include <poll.h>
#include <sys/signalfd.h>
#include <unistd.h>

namespace rollcall::cli {
namespace {

int block_and_queue(std::initializer_list<int> signals, sigset_t& before) {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : signals) sigaddset(&set, number);
  pthread_sigmask(SIG_BLOCK, &set, &before);
  return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

}  // namespace

SignalQueue::SignalQueue(std::initializer_list<int> signals, Unread unread)
    : unread_(unread),
      queue_(block_and_queue(signals, before_)) {}

SignalQueue::~SignalQueue() {
  while (unread_ == Unread::dropped && next()) {
  }
  pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

std::optional<int> SignalQueue::next() const {
  signalfd_siginfo signal{};
  if (read(queue_.get(), &signal, sizeof signal) != sizeof signal) return std::nullopt;
  return static_cast<int>(signal.ssi_signo);
}

std::optional<int> SignalQueue::wait(std::chrono::nanoseconds time) const {
  using namespace std::chrono_literals;
  const auto left = std::clamp<std::chrono::nanoseconds>(time, 0ns, 1h);
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(left);
  const timespec timeout{.tv_sec = seconds.count(), .tv_nsec = (left - seconds).count()};
  pollfd queue{.fd = queue_.get(), .events = POLLIN, .revents = 0};
  return ppoll(&queue, 1, &timeout, nullptr) > 0 ? next() : std::nullopt;
}

}  // namespace rollcall::cli
