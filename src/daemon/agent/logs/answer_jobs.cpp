// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/answer_jobs.hpp"

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <exception>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <utility>

#include <sys/resource.h>
#include <unistd.h>

#include "system/io/process/exceptions.hpp"
#include "system/io/process/thread.hpp"

namespace rollcall::agent {

/// The jobs that run; it outlives those that were left behind.
struct AnswerJobs::Count {
  std::mutex mutex;
  std::condition_variable change;
  std::map<std::uint64_t, std::function<void()>> running;  // what ends each
  std::uint64_t next_number = 0;
  bool is_stopped = false;
};

namespace {

using Part = std::expected<AnswerPart, std::string>;

constexpr std::size_t job_stack_bytes = std::size_t{1} << 20U;
constexpr int job_niceness = 5;
constexpr std::chrono::seconds stop_time_max{1};

/// What a job has made and the asker has not fetched.
class Parts final : public PartSink {
 public:
  bool put(std::string part) override { return add(AnswerPart{.text = std::move(part)}); }
  [[nodiscard]] bool is_wanted() const override {
    const std::lock_guard lock(mutex_);
    return is_wanted_;
  }
  void rest(std::chrono::nanoseconds time) override {
    std::unique_lock lock(mutex_);
    room_.wait_for(lock, time, [this] { return !is_wanted_; });
  }
  void end(std::expected<std::string, std::string> last) {
    if (!last) {
      add(std::unexpected(std::move(last).error()));
    } else {
      add(AnswerPart{.text = std::move(*last), .is_last = true});
    }
  }

  void ask(GivePart give) {
    std::unique_lock lock(mutex_);
    if (parts_.empty()) {
      give_ = std::move(give);
      return;
    }
    const Part part = std::move(parts_.front());
    parts_.pop_front();
    lock.unlock();
    room_.notify_one();
    give(part);
  }
  void leave() {
    {
      const std::lock_guard lock(mutex_);
      is_wanted_ = false;
      give_ = {};
    }
    room_.notify_one();
  }

 private:
  bool add(Part part) {
    std::unique_lock lock(mutex_);
    room_.wait(lock, [this] { return parts_.size() < AnswerJobs::parts_max || !is_wanted_; });
    if (!is_wanted_) return false;
    if (const GivePart give = std::exchange(give_, {})) {
      lock.unlock();
      give(part);
      return true;
    }
    parts_.push_back(std::move(part));
    return true;
  }

  mutable std::mutex mutex_;
  std::condition_variable room_;
  std::deque<Part> parts_;
  GivePart give_;  // set while the asker waits
  bool is_wanted_ = true;
};

class JobAnswer final : public AnswerSource {
 public:
  explicit JobAnswer(std::shared_ptr<Parts> parts) : parts_(std::move(parts)) {}
  ~JobAnswer() override { parts_->leave(); }
  void next(GivePart give) override { parts_->ask(std::move(give)); }

 private:
  std::shared_ptr<Parts> parts_;
};

/// On Linux each thread has a priority of its own.
void yield_to_the_protocol() {
  static_cast<void>(::setpriority(PRIO_PROCESS, 0, job_niceness));  // on Linux, of this thread only
}

/// An agent must outlive whatever a search runs into.
std::expected<std::string, std::string> result_of(const AnswerJobs::Job& job, PartSink& sink) {
  try {
    return job(sink);
  } catch (const std::exception& error) {
    return std::unexpected(std::string("it failed: ") + error.what());
  }
}

}  // namespace

AnswerJobs::AnswerJobs() : count_(std::make_shared<Count>()) {}

std::unique_ptr<AnswerSource> AnswerJobs::start(Job job) {
  const auto parts = std::make_shared<Parts>();
  auto answer = std::make_unique<JobAnswer>(parts);
  std::uint64_t number = 0;
  {
    const std::lock_guard lock(count_->mutex);
    if (count_->is_stopped || count_->running.size() >= jobs_max) {
      parts->end(std::unexpected("it is busy with " + std::to_string(jobs_max) +
                                 " other searches; try again later"));
      return answer;
    }
    number = count_->next_number++;
    count_->running.emplace(number, [parts] { parts->leave(); });
  }
  const auto forget = [number, count = count_] {
    const std::lock_guard lock(count->mutex);
    count->running.erase(number);
    count->change.notify_all();
  };
  try {
    io::Thread thread("rollcall-logs", job_stack_bytes, [parts, forget, job = std::move(job)] {
      yield_to_the_protocol();
      parts->end(result_of(job, *parts));
      forget();
    });
    thread.detach();
  } catch (const std::system_error&) {
    parts->end(std::unexpected(io::exception_error().message));
    forget();
  }
  return answer;
}

void AnswerJobs::stop() {
  std::unique_lock lock(count_->mutex);
  count_->is_stopped = true;
  for (const auto& [number, leave] : count_->running) leave();
  count_->change.wait_for(lock, stop_time_max, [this] { return count_->running.empty(); });
}

}  // namespace rollcall::agent
