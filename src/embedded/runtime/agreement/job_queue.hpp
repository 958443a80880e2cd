// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

namespace rollcall::runtime {

/// Renewals and releases are urgent.
enum class Priority : std::uint8_t { urgent, ordinary };
inline constexpr std::array all_priorities = {Priority::urgent, Priority::ordinary};

/// One bounded queue for each priority, so that ordinary jobs never take the place of urgent ones.
///
/// Threads: none; the caller serialises calls.
template <class Job>
class JobQueue {
 public:
  static constexpr std::size_t jobs_max = 65'536;

  [[nodiscard]] bool has_room(Priority priority) const {
    return jobs_.at(std::to_underlying(priority)).size() < jobs_max;
  }
  [[nodiscard]] bool is_empty(Priority priority) const {
    return jobs_.at(std::to_underlying(priority)).empty();
  }
  [[nodiscard]] bool is_empty() const { return jobs_[0].empty() && jobs_[1].empty(); }

  void push(Priority priority, Job job) {
    jobs_.at(std::to_underlying(priority)).push_back(std::move(job));
  }
  std::optional<Job> pop(Priority priority) {
    std::deque<Job>& jobs = jobs_.at(std::to_underlying(priority));
    if (jobs.empty()) return std::nullopt;
    Job job = std::move(jobs.front());
    jobs.pop_front();
    return job;
  }

 private:
  std::array<std::deque<Job>, all_priorities.size()> jobs_;
};

}  // namespace rollcall::runtime
