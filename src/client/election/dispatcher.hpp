// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/election/candidacy.hpp"
#include "rollcall/subscription.hpp"

namespace rollcall::election {

/// A Candidacy that the program may also use, from other threads. Its owner supplies the time,
/// because only a time that is read under the owner's lock never decreases.
class Participant {
 public:
  using Input = std::function<void(Candidacy&, Instant)>;

  Participant() = default;
  Participant(const Participant&) = delete;
  Participant& operator=(const Participant&) = delete;
  virtual ~Participant() = default;

  [[nodiscard]] virtual const CandidateOptions& options() const = 0;
  /// Calls `input` unless it is empty, and tells the program what has changed.
  virtual Candidacy::Agenda apply(const Input& input) = 0;
  /// Call apply() next.
  virtual void on_answer(Action action, const Answer& answer) = 0;
};

/// Decides for all candidates of one client which calls share a batch, how long a batch may take,
/// and whose position is followed. It does no I/O and reads no clock.
///
/// After every input and at next_deadline(), the driver calls on_deadline(), sends what
/// take_batch() returns for each lane, and calls review_streams().
///
/// Threads: none; the caller serialises calls.
class Dispatcher {
 public:
  /// Names a participant. Calls that are due together are sent in the order of their keys.
  enum class Key : std::uint64_t {};

  struct Hooks {
    /// Starts a stream, whose events the driver passes to on_news() later.
    std::function<Subscription(Key, const CandidateOptions&)> follow;
    std::function<void(Key)> on_ended;
  };
  struct Limits {
    std::size_t calls_max = 0;
    /// How many agents a batch may be sent to before it is answered.
    std::size_t attempts_max = 1;
  };

  explicit Dispatcher(Hooks hooks) : hooks_(std::move(hooks)) {}

  /// The participant must live until Hooks::on_ended names it.
  void add(Key key, Participant& participant, Instant now);
  /// Also call this when the program has changed the candidacy. It ignores one that has ended.
  void update(Key key, Instant now, const Participant::Input& input = {});
  void update_all(Instant now, const Participant::Input& input = {});
  void on_news(Key key, const Position& position, Instant now);
  /// Ends all joins and renewals, also those of later participants. Releases go on.
  void halt(const Error& why, Instant now);

  /// Nothing if no call is due, or if the lane must wait for an answer first.
  std::optional<Batch> take_batch(Lane lane, const Limits& limits, Instant now);
  /// Ignores the answers to a batch that has failed meanwhile.
  void on_answers(Lane lane, std::uint64_t number, const Answers& answers, Instant now);
  void fail_batch(Lane lane, std::uint64_t number, const Error& error, Instant now);

  /// Calling these two early is harmless.
  void on_deadline(Instant now);
  void review_streams(Instant now);
  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] bool is_idle() const { return entries_.empty() && review_at_ == never; }

 private:
  using Timetable = std::set<std::pair<Instant, Key>>;

  struct OpenBatch {
    std::vector<std::pair<Key, Action>> calls;
    Instant sent_at{};
    /// The driver should have answered by then. An exception may have kept it from that.
    Instant overdue_at{};
  };
  struct LaneState {
    Timetable due;
    std::map<std::uint64_t, OpenBatch> open;  // by number
    std::size_t failures = 0;                 // of whole batches, in a row
  };
  struct Entry {
    Participant* participant = nullptr;
    Duration request_timeout{};
    Candidacy::Agenda agenda = {};
    std::optional<Subscription> news = {};
  };

  [[nodiscard]] Instant next_batch_at(Lane lane) const;
  void remove(Key key, Instant now);
  void follow(Key key);
  void fail_waiting_claims(const Error& error, Instant now);
  void check_invariants() const;
  LaneState& state_of(Lane lane) { return lanes_.at(static_cast<std::size_t>(lane)); }

  Hooks hooks_;
  std::map<Key, Entry> entries_;
  std::array<LaneState, lane_count> lanes_;
  Timetable news_due_;
  std::uint64_t last_batch_ = 0;
  std::set<Key> untried_;                            // their first attempt is not over
  std::set<std::pair<std::string, Key>> abandoned_;  // by group
  std::multiset<Duration> request_timeouts_;
  std::optional<Error> halted_;

  /// These streams start and end at review_at_.
  std::set<Key> to_follow_;
  std::vector<Subscription> retired_;
  std::size_t streams_ = 0;  // of entries_
  Instant review_at_ = never;
};

}  // namespace rollcall::election
