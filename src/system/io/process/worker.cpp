// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/worker.hpp"

#include <system_error>
#include <utility>

#include "system/io/process/exceptions.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::io {
namespace {

void run_job(const std::function<void()>& job, const Worker::OnException& on_exception) noexcept {
  try {
    job();
  } catch (...) {
    on_exception ? call_shielded(on_exception) : report_exception("a background job has failed");
  }
}

}  // namespace

Worker::Worker(const char* name, std::size_t queue_max, AtEnd at_end, OnException on_exception)
    : name_(name),
      queue_max_(queue_max),
      at_end_(at_end),
      state_(std::make_shared<State>()) {
  state_->on_exception = std::move(on_exception);
}

void Worker::start() {
  const std::lock_guard lock(state_->mutex);
  start_locked();
}

void Worker::start_locked() {
  if (thread_.is_running()) return;
  thread_ = Thread(name_, Thread::helper_stack_bytes, [state = state_] { run(*state); });
  start_error_ = nullptr;
}

std::string Worker::why_refused(std::string if_full) const {
  const std::lock_guard lock(state_->mutex);
  return start_error_ ? exception_error(start_error_).message : std::move(if_full);
}

bool Worker::post(std::function<void()> job) {
  const std::shared_ptr<State> state = state_;  // the job may end this worker
  std::unique_lock lock(state_->mutex);
  if (state_->jobs.size() >= queue_max_) return false;
  try {
    start_locked();
  } catch (const std::system_error&) {
    start_error_ = std::current_exception();
    return false;
  }
  state_->jobs.push_back(std::move(job));
  lock.unlock();  // or the thread wakes only to wait for the lock
  state->wake.notify_one();
  return true;
}

void Worker::run(State& state) {
  std::unique_lock lock(state.mutex);
  for (;;) {
    state.wake.wait(lock, [&state] { return !state.jobs.empty() || state.is_ending; });
    if (state.jobs.empty()) return;
    std::function<void()> job = std::move(state.jobs.front());
    state.jobs.pop_front();
    state.is_busy = true;
    lock.unlock();
    run_job(job, state.on_exception);
    job = nullptr;  // what it holds goes without the lock
    lock.lock();
    state.is_busy = false;
  }
}

Worker::~Worker() {
  bool is_left_to_itself = false;
  std::list<std::function<void()>> dropped;
  {
    const std::lock_guard lock(state_->mutex);
    state_->is_ending = true;
    if (at_end_ == AtEnd::abandon) std::swap(dropped, state_->jobs);
    is_left_to_itself = at_end_ == AtEnd::abandon && state_->is_busy;
    state_->wake.notify_one();
  }
  if (is_left_to_itself) thread_.detach();
  thread_.finish();
}

}  // namespace rollcall::io
