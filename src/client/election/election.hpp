// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/leading.hpp"
#include "base/time.hpp"
#include "client/election/messages.hpp"

namespace rollcall::election {

/// One candidate's side of an election: when to read, join, renew and release, what to retry, and
/// until when the candidate may act as the leader. It does no I/O and reads no clock.
///
/// The driver calls send() at next_request_at(), and on_answer() exactly once for each request. The
/// answers alone are enough to find the leader; on_position() only makes that sooner.
///
/// A candidate that is drained loses its token at once, and renews no more. Its entry stays until
/// it resigns or the lease ends, so no successor starts beside its work.
///
/// A lease is counted from before the request that renewed it was sent. The cluster counts from a
/// later moment, so the lease always expires here first.
///
/// Units:   instants of a clock that keeps running while the host sleeps.
/// Order:   `now` must not decrease. One request is open at a time, except that a release does not
///          wait for a renewal or a read.
/// Threads: none; the caller serialises calls.
class Election {
 public:
  struct Config {
    std::string group = {};
    std::string id = {};
    Duration ttl{};
    /// No other candidate can have this id, so a join needs no read before it.
    bool is_id_unique = false;
    /// An attempt to lead has not failed before this many agents have.
    std::size_t agents = 1;
    /// If this is false, the candidate has a token for as long as it is in the group.
    bool needs_turn = true;
    /// Unless this is zero, the candidate neither renews nor joins this long after on_progress().
    /// The time does not count while it waits for its turn.
    Duration progress_timeout{};
    /// Several candidates may lead at once. Their token is then their incarnation.
    bool is_semaphore = false;
    /// After it has lost an entry that the program may work under, it waits for on_shown(). A
    /// program that hangs thus gets no new work.
    bool must_show_loss = false;
    /// A drain then only asks for the shards, and leaves the lease alone.
    bool has_shards = false;
  };

  /// For how long a candidate that has resigned tries to remove its entry. This is not the TTL,
  /// because the cluster gives every lease its full time again after an outage.
  static constexpr Duration release_time_max = std::chrono::hours(24);

  Election(Config config, Instant now);

  /// `never` while an answer is awaited, or if there is nothing to do.
  [[nodiscard]] Instant next_request_at() const;
  [[nodiscard]] Action next_action() const { return action_; }
  Request send(Instant now);
  void on_answer(Action action, const Answer& answer, Instant now);

  /// Another candidate's request has failed, and this one's first request waits behind it.
  void on_failure_ahead(const Error& error);

  /// The client has given up an earlier attempt in this group, whose entry may still be there. For
  /// a while, a wait for the turn thus does not show that others hold it.
  void on_abandoned_attempt(Instant now) { doubt_until_ = now + config_.ttl; }

  /// A position that is not the answer to one of these requests: from the candidate's stream, or
  /// after a hand-over. Positions may be missing, late or repeated. One with view 0 says that
  /// some may have been missed.
  void on_position(const Position& position, Instant now);
  /// Asks for a renewal at once, for example because views were missed.
  void renew_soon(Instant now);
  /// The program has been told whether it has a token.
  void on_shown(Instant now);
  /// The program did not hang at that time.
  void on_progress(Instant at);
  /// While this is set, the program need not show progress.
  void excuse_progress(bool is_excused) { is_progress_excused_ = is_excused; }
  /// Call this at deadline(), so that error() says why a lease has run out.
  void on_deadline(Instant now);
  /// The work was stopped ahead of deadline(), because no renewal had come. Returns half a sentence
  /// that says why not.
  std::string on_lapse(Instant now);

  /// Once the present leadership is lost, the candidate neither renews nor joins again.
  void make_leadership_final(Instant now);
  /// Stops joining and renewing. The entry stays until resign(), because work may still go on.
  void halt(Error why);
  /// All work has ended: gives up the leadership at once, and then removes the entry.
  void resign(Instant now);

  /// The fencing token with which the candidate may act at that time; 0 if it may not.
  [[nodiscard]] std::uint64_t token(Instant at) const;
  /// A leader must have stopped acting by then.
  [[nodiscard]] Instant deadline() const { return expires_at_ - terms_.margin(); }
  /// Of the candidate's entry in the group; 0 if it knows of none.
  [[nodiscard]] std::uint64_t incarnation() const { return incarnation_; }
  /// One whole attempt to lead is over: the candidate leads, waits for its turn, or has an error.
  [[nodiscard]] bool has_tried() const { return has_tried_; }
  /// It joins again only after on_shown().
  [[nodiscard]] bool has_unseen_loss() const { return has_unseen_loss_; }
  [[nodiscard]] bool has_resigned() const { return give_up_at_ != never; }
  /// It has resigned, and has nothing left to do.
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  /// The latest one that named a view.
  [[nodiscard]] const Position& position() const { return position_; }
  [[nodiscard]] bool is_watched() const { return incarnation_ != 0 && is_watched_; }
  /// Why the candidate is not in the group, or why its latest request failed.
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  void on_failure(Action action, const Error& error, Instant now);
  void count_failure(const Error& error);
  void report_doubt(Instant now);
  void on_id_checked(const Position& position, Instant now);
  void on_joined(const Position& position, Instant now);
  void on_renewed(const Position& position, Instant now);
  void on_entry_checked(const Position& position, Instant now);
  void on_refused(Action action, Instant now);
  void on_released(Instant now);

  [[nodiscard]] bool is_own(const Position& position) const;
  [[nodiscard]] std::uint64_t token_in(std::uint64_t view) const;
  [[nodiscard]] bool is_hung(Instant at) const;
  [[nodiscard]] Error loss_error(Instant now) const;
  void begin_turn(std::uint64_t token, Instant now);
  void hold(std::uint64_t incarnation, Instant now);
  void confirm(const Position& position, Instant now);
  void apply_stream(Instant now);
  void lose_entry(Instant now);
  [[nodiscard]] std::string why_not_renewed(Instant now) const;
  void note_drain(Instant now);
  void follow_drain();
  void forget_settled_join();
  void report(Error error);
  void halt_if_final_leadership_is_lost(Instant now);
  void schedule(Action action, Instant at);
  void check_invariants(Instant now) const;

  Config config_;
  LeaseTerms terms_;

  Action action_;  // the request that is open, or the next one
  Instant due_at_;
  std::optional<Instant> sent_at_;  // of the open request
  bool is_renewal_wanted_ = false;
  Instant progress_until_ = never;
  bool is_progress_excused_ = false;
  bool is_token_shown_ = false;   // by the latest on_shown()
  bool has_shown_token_ = false;  // by any
  bool has_unseen_loss_ = false;

  std::uint64_t incarnation_ = 0;
  std::uint64_t token_ = 0;
  Instant expires_at_{};
  /// What expires_at_ becomes once a read shows that the latest renewal was of the right entry.
  std::optional<Instant> renewed_until_;
  /// Until then, a join whose outcome is unknown may still take effect.
  std::optional<Instant> join_pending_until_;
  Position position_;
  /// The newest that on_position() has had since the latest join was sent.
  Position streamed_;
  bool is_watched_ = false;
  bool has_had_turn_ = false;  // under this entry
  /// Set once the entry is drained: by then, its work must have ended.
  std::optional<Instant> drained_until_;
  /// Why the latest lease was not renewed in time; empty if it was.
  std::string lapse_;
  /// The next renewal or release tells the cluster of a lapse. The open request does so.
  bool is_lapse_unreported_ = false;
  bool is_lapse_sent_ = false;
  bool is_refused_ = false;  // the cluster refused a renewal before any lapse
  /// How late a request was sent, at most, since the latest renewal.
  Duration sent_late_{};

  std::uint64_t final_token_ = 0;
  Instant give_up_at_ = never;
  bool is_halted_ = false;
  Instant doubt_until_{};
  std::size_t failures_ = 0;
  bool has_tried_ = false;
  bool has_ended_ = false;
  std::optional<Error> error_;
};

}  // namespace rollcall::election
