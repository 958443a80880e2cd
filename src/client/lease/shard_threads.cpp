// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/shard_threads.hpp"

#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include "base/phrases.hpp"
#include "system/io/process/exceptions.hpp"

namespace rollcall::lease {
namespace {

using election::ShardLedger;

/// How often ended threads are joined, and slow ones reported.
constexpr Duration task_review_interval = std::chrono::seconds(1);
/// The cluster shows the shard of a function that hangs as owned, so the warning is repeated.
constexpr Duration warning_interval = std::chrono::minutes(1);

}  // namespace

/// The drain lets each shard move as soon as its function has returned.
ShardThreads::~ShardThreads() {
  try {
    seat_.use_ledger([](ShardLedger& ledger, Instant) { ledger.drain(); });
  } catch (...) {
    io::report_exception("shards may move late");
  }
  std::unique_lock lock(mutex_);
  for (auto& [shard, task] : tasks_) request_stop(task);
  for (review_tasks(); !tasks_.empty(); review_tasks()) ended_.wait_for(lock, task_review_interval);
}

std::expected<void, Error> ShardThreads::run(const std::stop_token& stop) {
  const Duration interval = std::min(seat_.progress_interval(), task_review_interval);
  for (;;) {
    auto woken = seat_.await_shard_events(lease_now() + interval, stop);
    if (stop.stop_requested()) return {};
    if (!woken) return woken;
    std::vector<ShardEvent> events;
    // A function ends under this lock too, so a shard that is gained again has no task left.
    std::unique_lock lock(mutex_);
    seat_.use_ledger([&](ShardLedger& ledger, Instant now) { events = ledger.take(now); });
    review_tasks();
    lock.unlock();
    for (const ShardEvent& event : events) {
      if (event.type == ShardEvent::Type::gained) {
        start(event.shard, event.token);
        continue;
      }
      const std::scoped_lock again(mutex_);
      if (const auto task = tasks_.find(event.shard); task != tasks_.end()) {
        task->second.is_lost |= event.type == ShardEvent::Type::lost;
        request_stop(task->second);
      }
    }
  }
}

void ShardThreads::start(std::uint32_t shard, std::uint64_t token) {
  seat_.use_ledger([&](ShardLedger& ledger, Instant now) { ledger.begin_work(shard, token, now); });
  std::unique_lock lock(mutex_);
  Task& task = tasks_[shard];
  try {
    task.thread = std::thread([this, shard, token] { work_on({*this, shard, token}); });
  } catch (const std::exception& thrown) {
    lock.unlock();
    end(shard, thrown.what());
  }
}

void ShardThreads::work_on(const OwnedShard& shard) noexcept {
  try {
    work_(shard);
    end(shard.number(), nullptr);
  } catch (const std::exception& thrown) {
    end(shard.number(), thrown.what());
  } catch (...) {
    end(shard.number(), "an unknown exception");
  }
}

void ShardThreads::end(std::uint32_t shard, const char* failure) noexcept {
  const char* const group = seat_.group().c_str();
  if (failure != nullptr) {
    std::fprintf(stderr, "rollcall: the work on shard %u of %s has failed: %s\n", shard, group,
                 failure);
  }
  const std::scoped_lock lock(mutex_);
  try {
    seat_.use_ledger([&](ShardLedger& ledger, Instant now) { ledger.end_work(shard, now); });
  } catch (...) {
    io::report_exception("a shard may move late");
  }
  tasks_.find(shard)->second.has_ended = true;
  ended_.notify_all();
}

void ShardThreads::request_stop(Task& task) {
  task.stopped_at = std::min(task.stopped_at, lease_now());
  task.stopping.notify_all();
}

void ShardThreads::review_tasks() {
  const Instant now = lease_now();
  const Instant overdue = now - seat_.options().ttl;
  std::vector<std::string> hung;
  for (auto next = tasks_.begin(); next != tasks_.end();) {
    auto& [shard, task] = *next;
    if (task.has_ended) {
      if (task.thread.joinable()) task.thread.join();
      next = tasks_.erase(next);
      continue;
    }
    if (now >= next_warning_at_ && task.stopped_at < overdue) hung.push_back(std::to_string(shard));
    ++next;
  }
  if (hung.empty()) return;
  next_warning_at_ = now + warning_interval;
  std::fprintf(stderr,
               "rollcall: the work on these shards of %s was told to stop, but has not returned: "
               "%s; until it does, this worker can neither leave nor serve them\n",
               seat_.group().c_str(), joined(hung).c_str());
}

bool ShardThreads::is_held(const OwnedShard& shard) {
  std::uint64_t token = 0;
  seat_.use_ledger(
      [&](ShardLedger& ledger, Instant now) { token = ledger.show_token(shard.number(), now); });
  const std::scoped_lock lock(mutex_);
  Task& task = tasks_.at(shard.number());
  task.is_lost |= token != shard.token();
  return !task.is_lost;
}

bool ShardThreads::wait_stop(const OwnedShard& shard, Duration timeout) {
  const Instant start = lease_now();
  const Instant end = timeout < never - start ? start + timeout : never;
  for (;;) {
    if (!is_held(shard)) return true;
    std::unique_lock lock(mutex_);
    Task& task = tasks_.at(shard.number());
    const auto is_stopped = [&task] { return task.stopped_at != never; };
    const Duration left = std::min(end - lease_now(), seat_.progress_interval());
    if (is_stopped() || left <= Duration::zero()) return is_stopped();
    if (task.stopping.wait_for(lock, left, is_stopped)) return true;
  }
}

}  // namespace rollcall::lease

namespace rollcall {

bool OwnedShard::is_held() const {
  return threads_->is_held(*this);
}

bool OwnedShard::wait_stop(std::chrono::nanoseconds timeout) const {
  return threads_->wait_stop(*this, timeout);
}

}  // namespace rollcall
