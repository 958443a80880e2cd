// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/callback_pool.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <system_error>
#include <utility>

#include "system/io/process/shielded.hpp"

namespace rollcall::io {

/// Shared with the threads, because a callback may destroy the pool.
struct CallbackPool::State : std::enable_shared_from_this<State> {
  using Lock = std::unique_lock<std::mutex>;
  static constexpr Duration spare_idle_max = std::chrono::seconds(1);

  void start_thread() {
    Thread("rollcall-call", Thread::user_stack_bytes, [self = shared_from_this()] {
      self->serve();
    }).detach();
    ++threads;
  }

  void serve() {
    Lock lock(mutex);
    const auto has_work = [this] { return is_ending || !ready.empty(); };
    while (!is_ending) {
      if (!ready.empty()) {
        run_next(lock);
      } else if (threads == 1) {
        wake.wait(lock, has_work);
      } else if (!wake.wait_for(lock, spare_idle_max, has_work) && threads > 1) {
        break;
      }
    }
    --threads;
    finished.notify_all();
  }

  void run_next(Lock& lock) {
    std::list<std::shared_ptr<Queue>> taken;
    taken.splice(taken.end(), ready, ready.begin());
    Queue& queue = *taken.front();
    if (queue.jobs_.empty()) return;
    std::function<void()> job = std::move(queue.jobs_.front());
    queue.jobs_.pop_front();
    queue.runner_ = std::this_thread::get_id();
    ++starts;
    ++busy;
    lock.unlock();
    call_shielded(std::exchange(job, nullptr));
    lock.lock();
    --busy;
    queue.runner_ = {};
    if (!queue.jobs_.empty()) ready.splice(ready.end(), taken);
    finished.notify_all();
  }

  /// Whether some queue has to wait for another's callback.
  [[nodiscard]] bool is_crowded() const { return busy + ready.size() > threads; }

  std::mutex mutex;
  std::condition_variable wake;
  std::condition_variable finished;
  std::list<std::shared_ptr<Queue>> ready;  // have jobs, and are not running
  std::function<void()> on_crowded;
  std::size_t threads = 0;
  std::size_t busy = 0;
  std::size_t starts = 0;  // of callbacks, since the check was set
  bool is_check_due = false;
  bool is_ending = false;
};

void CallbackPool::Queue::post(std::function<void()> job) {
  {
    const std::lock_guard lock(pool_->mutex);
    if (is_closed_ || pool_->is_ending) return;
    std::list<std::shared_ptr<Queue>> self;
    if (jobs_.empty() && runner_ == std::thread::id()) self.push_back(shared_from_this());
    jobs_.push_back(std::move(job));
    pool_->ready.splice(pool_->ready.end(), self);
    if (pool_->is_crowded() && !std::exchange(pool_->is_check_due, true)) {
      pool_->starts = 0;
      pool_->on_crowded();
    }
  }
  pool_->wake.notify_one();
}

void CallbackPool::Queue::close() {
  std::list<std::function<void()>> dropped;  // destroyed after the lock is released
  State::Lock lock(pool_->mutex);
  is_closed_ = true;
  dropped.swap(jobs_);
  pool_->finished.wait(lock, [this] {
    return runner_ == std::thread::id() || runner_ == std::this_thread::get_id();
  });
}

CallbackPool::CallbackPool(EventLoop& loop)
    : state_(std::make_shared<State>()),
      stall_check_(loop, [this] { check_for_stall(); }) {
  state_->on_crowded = [this, &loop] {
    loop.post([this] { stall_check_.ring_within(stall_max); });
  };
}

CallbackPool::~CallbackPool() {
  State::Lock lock(state_->mutex);
  state_->is_ending = true;
  state_->ready.clear();
  state_->wake.notify_all();
  state_->finished.wait(lock, [this] { return state_->threads == state_->busy; });
}

std::shared_ptr<CallbackPool::Queue> CallbackPool::make_queue() {
  const std::lock_guard lock(state_->mutex);
  if (state_->threads == 0) state_->start_thread();
  return std::make_shared<Queue>(state_);
}

void CallbackPool::check_for_stall() {
  const std::lock_guard lock(state_->mutex);
  state_->is_check_due = state_->is_crowded();
  if (!state_->is_check_due) return;
  stall_check_.ring_within(stall_max);
  // More threads do not help with a burst of quick callbacks.
  constexpr std::size_t quick_starts_min = 20;
  const bool is_quick = std::exchange(state_->starts, 0) >= quick_starts_min * state_->threads;
  if (is_quick || state_->busy < state_->threads) return;
  try {
    const std::size_t wanted = state_->threads + std::min(state_->threads, state_->ready.size());
    while (state_->threads < wanted) state_->start_thread();
  } catch (const std::system_error&) {
    return;  // at the limit of threads, the callbacks take turns
  }
}

}  // namespace rollcall::io
