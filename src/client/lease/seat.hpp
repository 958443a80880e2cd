// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <csignal>
#include <memory>
#include <mutex>
#include <stop_token>

#include "client/election/dispatcher.hpp"
#include "client/lease/backend.hpp"
#include "client/lease/tether.hpp"
#include "rollcall/candidate.hpp"
#include "system/io/process/callback_pool.hpp"

namespace rollcall::lease {

/// LeaseClock::now(), as an Election takes it.
inline Instant lease_now() {
  return Instant(LeaseClock::now().time_since_epoch());
}

/// One Candidacy, shared between the program's threads and the event loop. It tells the program of
/// each change.
///
/// Threads: any.
class Seat final : public election::Participant, public std::enable_shared_from_this<Seat> {
 public:
  /// The options must be valid. An empty id is replaced by a unique one.
  Seat(CandidateOptions options, Candidate::OnChange on_change, io::CallbackPool& pool,
       const Backend& backend);

  /// Errors: invalid_option, with the field.
  static std::optional<Error> check(const CandidateOptions& options);

  /// Null in a forked child, or after a move. why_missing() then says which.
  static Seat* of(const Candidate& candidate);
  static Error why_missing(const Candidate& candidate);
  /// Before the seat is shared. The waker has the event loop look at its agenda again.
  void set_waker(std::function<void(const std::shared_ptr<Seat>&)> wake) {
    wake_ = std::move(wake);
  }

  [[nodiscard]] election::Dispatcher::Key key() const { return key_; }
  [[nodiscard]] const CandidateOptions& options() const override { return candidacy_.options(); }
  [[nodiscard]] bool has_shards() const { return options().shards > 0; }
  [[nodiscard]] const std::string& group() const { return options().group; }
  [[nodiscard]] const std::string& id() const { return options().id; }
  [[nodiscard]] Duration request_timeout() const {
    return LeaseTerms{options().ttl}.request_timeout();
  }
  /// A program that waits for events makes progress, so it must use the ledger this often.
  [[nodiscard]] Duration progress_interval() const {
    const Duration timeout = options().progress_timeout;
    return timeout == Duration::zero() ? std::chrono::hours(1) : timeout / 4;
  }

  // For the program.
  /// Counts as progress, and as having seen a loss.
  [[nodiscard]] std::optional<Candidate::Leadership> leadership();
  /// The same for the library's own use, which counts as neither.
  [[nodiscard]] std::optional<Candidate::Leadership> peek_leadership();
  /// The program is told of the leadership in another way.
  void note_shown();
  [[nodiscard]] Candidate::Status status() const;
  [[nodiscard]] std::optional<Error> error() const;
  /// As Election::on_lapse().
  std::string note_lapse();
  [[nodiscard]] Duration overtime(Duration timeout) const;
  /// As in Candidacy. Errors: also invalid_option.
  std::expected<Call, Error> meta_call(election::Candidacy::Meta meta);
  void keep_meta(election::Candidacy::Meta meta);
  /// False if it had resigned before, or has to wait for jobs. The leadership ends in any case.
  bool resign();
  /// Around a job under a guard. end_job() returns whether resign() has waited for it.
  void begin_job();
  bool end_job();
  /// After resign(): waits until the candidate has left, but not beyond `limit` after resign().
  /// It does not wait in a callback on a member's own thread.
  void await_leaving(Duration limit);
  /// Waits until the candidate leads, and returns its token. It returns 0 if an attempt is over at
  /// `until`, or after a stop request. Errors: those that waiting does not help against.
  std::expected<std::uint64_t, Error> await_turn(Instant until, const std::stop_token& stop = {});
  /// Calls `use(ledger, now)`. Without shards, the ledger is always empty.
  void use_ledger(const std::function<void(election::ShardLedger&, Instant)>& use);
  /// Whether await_shard_events() would not wait. False without shards.
  [[nodiscard]] bool has_shard_news() const;
  /// Waits for events in the ledger, `until`, or a stop request. Errors: as for await_turn().
  std::expected<void, Error> await_shard_events(Instant until, const std::stop_token& stop = {});
  /// No callback runs after this returns.
  void close_callbacks();

  // For the event loop.
  election::Candidacy::Agenda apply(const Input& input) override;
  void on_answer(election::Action action, const election::Answer& answer) override;

 private:
  struct Callbacks {
    Candidate::OnChange on_change;
    Candidate::OnChange on_status;
  };

  /// Calls `change(now)` under the lock, and wakes the event loop if that has more to do.
  void change(const std::function<void(Instant)>& change);
  void notify_waiters();

  // These need the lock.
  [[nodiscard]] std::optional<Candidate::Leadership> leadership_of(std::uint64_t token) const;
  [[nodiscard]] Candidate::Status status_locked() const;
  [[nodiscard]] std::string loss_text(const std::string& error) const;
  void publish(Instant now);

  void run_callbacks();

  election::Dispatcher::Key key_;
  const Backend& backend_;  // only for the event loop
  Tether& tether_ = Tether::of_this_process();
  std::shared_ptr<io::CallbackPool::Queue> queue_;
  sigset_t creator_signals_{};
  std::function<void(const std::shared_ptr<Seat>&)> wake_;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<const Callbacks> callbacks_;
  election::Candidacy candidacy_;
  election::Election& election_ = candidacy_.election();
  election::ShardLedger& ledger_ = candidacy_.ledger();
  Tether::Hold leading_;
  std::string why_unwatched_;
  Instant resigned_at_{};

  // What the program has been told, or is about to be.
  std::uint64_t published_token_ = 0;
  Instant published_deadline_{};
  Candidate::Status published_status_;
  std::string published_error_;
  std::vector<std::string> warnings_;
  bool has_published_events_ = false;
  bool has_new_token_ = false;
  bool is_callback_posted_ = false;
};

}  // namespace rollcall::lease
