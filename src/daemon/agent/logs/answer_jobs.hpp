// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <functional>
#include <memory>
#include <string>

#include "rollcall/query.hpp"

namespace rollcall::agent {

/// Where a job puts the parts of its answer.
///
/// Threads: the job's.
class PartSink {
 public:
  PartSink() = default;
  PartSink(const PartSink&) = delete;
  PartSink& operator=(const PartSink&) = delete;
  virtual ~PartSink() = default;

  /// Waits until there is room. False: nobody wants it any more, so the job should end.
  virtual bool put(std::string part) = 0;
  [[nodiscard]] virtual bool is_wanted() const = 0;
  /// Waits that long, or until nobody wants it any more.
  virtual void rest(std::chrono::nanoseconds time) = 0;
};

/// Answers queries in parts by jobs that read or write files.
///
/// Order:   a job begins with its question, and stays at most parts_max parts ahead of the asker.
/// Limits:  jobs_max at a time; further ones are refused.
/// Threads: one for each job, with a lower priority than the protocol's; start() and stop() any.
class AnswerJobs {
 public:
  static constexpr std::size_t jobs_max = 4;
  static constexpr std::size_t parts_max = 4;

  /// Gives back the last part, or why there is no answer.
  using Job = std::function<std::expected<std::string, std::string>(PartSink& sink)>;

  AnswerJobs();
  ~AnswerJobs() { stop(); }
  AnswerJobs(const AnswerJobs&) = delete;
  AnswerJobs& operator=(const AnswerJobs&) = delete;

  /// The job ends early when what is given back is destroyed.
  [[nodiscard]] std::unique_ptr<AnswerSource> start(Job job);
  /// Ends all jobs; one that a disk holds up is left behind after a second.
  void stop();

 private:
  struct Count;

  std::shared_ptr<Count> count_;
};

}  // namespace rollcall::agent
