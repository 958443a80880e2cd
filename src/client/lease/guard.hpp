// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/lease/guard_process.hpp"
#include "client/lease/tether.hpp"
#include "rollcall/candidate.hpp"

namespace rollcall::lease {

/// The holder's side of a guard: a forked process that stops one job before its lease can end.
///
/// Order:   create(), and then either run(), or fork() on the same thread with enter() in the
///          child and outcome() once that child has been reaped. A guard with an extension is
///          forked in the same way, but its job waits for start(), and it exits after dismiss().
/// Threads: update(), stop() and await_end() may be called from any thread.
class Guard {
 public:
  /// Errors: not_allowed, if the candidate does not lead. Throws if descriptors are short.
  static std::expected<std::shared_ptr<Guard>, Error> create(const Candidate& candidate);

  Guard(std::string group, std::string id, Candidate::Leadership leadership, Duration grace);
  /// For a holder that has no lease and no thread yet. To the tether, it is a child like any other.
  Guard(std::string group, std::string id, Duration grace, GuardExtension* extension);
  Guard(const Guard&) = delete;
  Guard& operator=(const Guard&) = delete;
  ~Guard();

  /// Lets the job start, unless its time is over.
  void start(Candidate::Leadership leadership);
  /// Passes on a renewal, or stops the job if its leadership is over.
  void update(const std::optional<Candidate::Leadership>& leadership);
  void stop();
  /// After stop(): waits until the job is gone, or should long have been.
  void await_end() const;
  /// Stops the job, and tells the guard that the holder sees to the lease.
  void dismiss();
  /// Makes the guard read its page, and call its extension.
  void wake() const;
  /// Whether the guard has seen the last of the job. Never true if the guard was killed before.
  [[nodiscard]] bool has_finished() const { return page_->stage > GuardPage::Stage::running; }
  [[nodiscard]] const GuardPage& page() const { return *page_; }

  /// See become_guard().
  void enter() const noexcept;
  /// The job's status, as from waitpid(2). Errors: not_allowed, if it was stopped; overloaded.
  [[nodiscard]] std::expected<int, Error> outcome();

  /// This process's variables, and those that name the lease.
  [[nodiscard]] std::vector<std::string> job_environment() const;

  /// As Candidate::run(). Calls `on_tick` many times a second while it waits.
  [[nodiscard]] std::expected<int, Error> run(const std::vector<std::string>& command,
                                              const std::function<void()>& on_tick);

 private:
  void release_tether();

  std::string group_;
  std::string id_;
  std::shared_ptr<GuardPage> page_;
  io::UniqueFd wakeup_;
  GuardPlan plan_;
  Tether::Hold hold_;
  Tether::Hold job_;  // delays the release of the lease
};

}  // namespace rollcall::lease
