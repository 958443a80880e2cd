// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <csignal>
#include <memory>
#include <mutex>

#include "election/election.hpp"
#include "io/system/callback_pool.hpp"
#include "lease/backend.hpp"
#include "lease/tether.hpp"
#include "rollcall/candidate.hpp"

namespace rollcall::lease {

/// LeaseClock::now(), as an Election takes it.
inline Instant lease_now() {
  return Instant(LeaseClock::now().time_since_epoch());
}

/// One Election, shared between the program's threads and the event loop. It tells the program of
/// each change.
///
/// Threads: any.
class Seat : public std::enable_shared_from_this<Seat> {
 public:
  /// What the event loop has to do for the seat.
  struct Agenda {
    Instant request_at = never;
    Lane lane = Lane::claims;
    /// When the leadership ends, unless it is renewed.
    Instant leads_until = never;
    bool is_in_group = false;
    bool has_ended = false;
  };

  /// The options must be valid. An empty id is replaced by a unique one.
  Seat(CandidateOptions options, Candidate::OnChange on_change, runtime::CallbackPool& pool,
       std::size_t agents);

  /// Errors: invalid_option, with the field.
  static std::optional<Error> check(const CandidateOptions& options);

  [[nodiscard]] const std::string& group() const { return options_.group; }
  [[nodiscard]] const std::string& id() const { return options_.id; }
  [[nodiscard]] Duration request_timeout() const {
    return LeaseTerms{options_.ttl}.request_timeout();
  }

  // For the program.
  [[nodiscard]] std::optional<Candidate::Leadership> leadership();
  [[nodiscard]] Candidate::Status status() const;
  [[nodiscard]] std::optional<Error> error() const;
  /// False if it had resigned before, or has to wait for jobs. The leadership ends in any case.
  bool resign();
  /// Around a job under a guard. end_job() returns whether resign() has waited for it.
  void begin_job();
  bool end_job();
  /// After resign(): waits until the candidate has left, but not beyond `limit` after resign().
  void await_leaving(Duration limit);
  /// No callback runs after this returns.
  void close_callbacks();

  // For the event loop.
  /// Calls `input(election, now)`, and publishes what has changed.
  Agenda apply(const std::function<void(election::Election&, Instant)>& input);
  /// Takes a view of the group. False if that has changed nothing, as for most who wait.
  bool see(const ViewChange& change);
  /// The request that is due in this lane, if there still is one.
  std::optional<Call> take_call(Lane lane);
  void set_why_unwatched(std::string why);

 private:
  struct Callbacks {
    Candidate::OnChange on_change;
    Candidate::OnChange on_status;
  };

  // These need the lock.
  [[nodiscard]] Candidate::Status status_locked() const;
  void publish(Instant now);

  void run_callbacks();

  std::string claim_;
  CandidateOptions options_;
  Tether& tether_ = Tether::of_this_process();
  std::shared_ptr<runtime::CallbackPool::Queue> queue_;
  sigset_t creator_signals_{};

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  election::Election election_;
  std::shared_ptr<const Callbacks> callbacks_;
  Tether::Hold leading_;
  std::string why_unwatched_;
  Instant resigned_at_{};
  std::size_t jobs_ = 0;
  bool is_resigning_ = false;

  // What the program has been told, or is about to be.
  std::uint64_t published_token_ = 0;
  Instant published_deadline_{};
  Candidate::Status published_status_;
  std::string published_error_;
  std::string warning_;
  bool has_new_token_ = false;
  bool is_callback_posted_ = false;
};

}  // namespace rollcall::lease
