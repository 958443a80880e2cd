// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <utility>

#include "client/election/calls.hpp"
#include "client/election/election.hpp"
#include "client/election/shard_ledger.hpp"
#include "rollcall/candidate.hpp"

namespace rollcall::election {

/// All decisions of one candidate, lock or worker: which call is due in which lane, when it may
/// leave, and what its program may do. It does no I/O and reads no clock.
///
/// Order:   `now` must not decrease.
/// Threads: none; the caller serialises calls. options() never changes.
class Candidacy {
 public:
  using Meta = decltype(CandidateOptions::meta);

  /// What a Dispatcher has to do for the candidate.
  struct Agenda {
    Instant request_at = never;
    Lane lane = Lane::claims;
    /// A request of the ledger, in the lane of releases.
    Instant hand_over_at = never;
    /// When the leadership ends, unless it is renewed.
    Instant leads_until = never;
    /// The next time at which the program must be told something: that one, or a backoff's end.
    Instant news_at = never;
    bool has_tried = false;
    bool is_in_group = false;
    /// It has resigned after an error, so its entry may stay for a while.
    bool is_abandoned = false;
    bool has_ended = false;

    bool operator==(const Agenda&) const = default;
  };

  /// The options must be valid and have an id. `claim` is a random text, or empty if no other
  /// candidate can have that id. `agents` is the number of the client's agents.
  Candidacy(CandidateOptions options, std::string claim, std::size_t agents, Instant now);
  Candidacy(const Candidacy&) = delete;
  Candidacy& operator=(const Candidacy&) = delete;

  [[nodiscard]] const CandidateOptions& options() const { return options_; }
  [[nodiscard]] Election& election() { return election_; }
  [[nodiscard]] const Election& election() const { return election_; }
  /// Without shards, the ledger is always empty.
  [[nodiscard]] ShardLedger& ledger() { return ledger_; }
  [[nodiscard]] const ShardLedger& ledger() const { return ledger_; }

  // For the program.
  /// Returns the fencing token, or 0. With `leads_once`, the program never gets a second one.
  std::uint64_t take_token(Instant now);
  /// The same when the program itself asks, which counts as progress unless functions run.
  std::uint64_t show_token(Instant now);
  /// False if it had resigned before, or has to wait for jobs. The leadership ends in any case.
  bool resign(Instant now);
  /// The lease is renewed while a job runs. end_job() returns whether resign() has waited for it.
  void begin_job();
  bool end_job(Instant now);
  /// It has resigned, and the group has no entry that is known to be its own.
  [[nodiscard]] bool has_left() const;
  /// How long a waiter stays in line after its timeout: a random time of a few requests, and at
  /// most
  /// a quarter of the timeout. Otherwise the turn at an overloaded lock always reaches a waiter
  /// that has just given up, because all leave in the order in which they came.
  [[nodiscard]] Duration overtime(Duration timeout) const;
  /// The call that changes the entry's meta. Errors: unknown_member, without a token.
  std::expected<Call, Error> meta_call(Meta meta, Instant now);
  /// That call has succeeded, so later joins have this meta too.
  void keep_meta(Meta meta) { meta_ = std::move(meta); }
  /// An error that waiting does not help against.
  [[nodiscard]] std::optional<Error> final_error(Instant now) const;

  // For the dispatcher.
  [[nodiscard]] Agenda agenda(Instant now) const;
  /// The call that is due in this lane, if there is one.
  std::optional<Call> take_call(Lane lane, Instant now);
  void on_answer(Action action, const Answer& answer, Instant now);

 private:
  [[nodiscard]] Instant next_request_at() const;
  [[nodiscard]] Lane next_lane() const;

  CandidateOptions options_;
  Meta meta_ = options_.meta;
  std::string claim_;
  Election election_;
  ShardLedger ledger_{election_, options_};
  std::size_t jobs_ = 0;
  Instant created_at_;
  std::optional<Duration> join_time_;  // until its first join was answered
  bool is_resigning_ = false;
};

}  // namespace rollcall::election
