// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "lease/guard_process.hpp"
#include "lease/tether.hpp"
#include "rollcall/candidate.hpp"

namespace rollcall::lease {

/// The holder's side of a guard: a forked process that stops one job before its lease can end.
///
/// Order:   create(), and then either run(), or fork() on the same thread with enter() in the
///          child and outcome() once that child has been reaped.
/// Threads: update(), stop() and await_end() may be called from any thread.
class Guard {
 public:
  /// Errors: not_allowed, if the candidate does not lead. Throws if descriptors are short.
  static std::expected<std::shared_ptr<Guard>, Error> create(const Candidate& candidate);

  Guard(std::string group, std::string id, Candidate::Leadership leadership, Duration grace);
  Guard(const Guard&) = delete;
  Guard& operator=(const Guard&) = delete;
  ~Guard();

  /// Passes on a renewal, or stops the job if its leadership is over.
  void update(const std::optional<Candidate::Leadership>& leadership);
  void stop();
  /// After stop(): waits until the job is gone, or should long have been.
  void await_end() const;

  /// See become_guard().
  void enter() const noexcept;
  /// The job's status, as from waitpid(2). Errors: not_allowed, if it was stopped; overloaded.
  [[nodiscard]] std::expected<int, Error> outcome();

  /// As Candidate::run(). Calls `on_tick` many times a second while it waits.
  [[nodiscard]] std::expected<int, Error> run(std::vector<std::string> command,
                                              const std::function<void()>& on_tick);

 private:
  [[nodiscard]] std::vector<std::string> job_environment() const;
  void release_tether();

  std::string group_;
  std::string id_;
  std::uint64_t token_;
  std::shared_ptr<GuardPage> page_;
  runtime::UniqueFd wakeup_;
  GuardPlan plan_;
  Tether::Hold hold_;
  Tether::Hold job_;  // delays the release of the lease
};

}  // namespace rollcall::lease
