// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/capi/waitable.hpp"

#include <cerrno>
#include <climits>

#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace rollcall::capi {

int Waitable::fd() const {
  const Lock lock = locked();
  return has_news_.fd();
}

unsigned Waitable::await_state(unsigned awaited, std::int64_t timeout_ms) {
  const auto end = std::chrono::steady_clock::now() + timeout_of(timeout_ms);
  for (bool is_interrupted = false;;) {
    Lock lock = locked();
    const unsigned found = state();
    const Duration left = end - std::chrono::steady_clock::now();
    if ((found & awaited) != 0 || left <= Duration::zero() || is_interrupted) return found;
    awaited_ |= awaited;
    const std::uint32_t seen = futex_;
    lock.unlock();
    const auto seconds = std::chrono::floor<std::chrono::seconds>(left);
    const timespec time{seconds.count(), (left - seconds).count()};
    is_interrupted =
        ::syscall(SYS_futex, &futex_, FUTEX_WAIT_PRIVATE, seen, &time) != 0 && errno == EINTR;
  }
}

void Waitable::add_to(const rollcall_poller& poller, unsigned awaited) {
  const Lock lock = locked();
  awaited_by_poller_[poller.ready] |= awaited;
  publish_state();
}

void Waitable::wake_for_good() {
  const Lock lock = locked();
  is_closed_ = true;
  set_news(true);
}

void Waitable::publish_state() {
  if (awaited_ == 0 && awaited_by_poller_.empty()) return;
  const unsigned found = state();
  if ((found & awaited_) != 0) {
    awaited_ = 0;
    ++futex_;
    ::syscall(SYS_futex, &futex_, FUTEX_WAKE_PRIVATE, INT_MAX);
  }
  std::erase_if(awaited_by_poller_, [&](const auto& entry) {
    const std::shared_ptr<ReadySet> ready = entry.first.lock();
    if (ready && (found & entry.second) == 0) return false;
    if (ready) ready->post(dynamic_cast<const void*>(this));
    return true;
  });
}

void Waitable::set_news(bool has_news) {
  changed_.notify_all();
  has_news_.set(has_news);
  publish_state();
}

bool Waitable::wait(Lock& lock, std::int64_t timeout_ms, const std::function<bool()>& condition) {
  if (timeout_ms != 0) {
    changed_.wait_for(lock, timeout_of(timeout_ms), [&] { return is_closed_ || condition(); });
  }
  return !is_closed_;
}

}  // namespace rollcall::capi
