// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <map>
#include <memory>
#include <set>

#include "io/system/callback_pool.hpp"
#include "io/system/event_loop.hpp"
#include "lease/backend.hpp"
#include "lease/seat.hpp"

namespace rollcall::lease {

/// Drives all elections of one Client or Agent on an event loop. It sends the requests that are due
/// in batches, and follows each candidate's position.
///
/// Threads: any. Stop the loop before the scheduler is destroyed.
class Scheduler {
 public:
  Scheduler(runtime::EventLoop& loop, runtime::CallbackPool& pool, Backend& backend);

  /// The candidate keeps `scheduler` alive. Errors: invalid_option, with the field; overloaded.
  static std::expected<Candidate, Error> stand(std::shared_ptr<Scheduler> scheduler,
                                               const CandidateOptions& options,
                                               Candidate::OnChange on_change);

  void resign(const std::shared_ptr<Seat>& seat);
  /// The program has given the seat something to send.
  void wake(const std::shared_ptr<Seat>& seat);
  /// Renews all leases now, for example to name a new witness.
  void renew_all();
  /// Ends all joins and renewals. Releases go on.
  void halt(const Error& why);
  /// Gives the candidates that have resigned `limit` more than their destructors did. If a release
  /// is still open then, says so on standard error.
  void await_releases(Duration limit);

 private:
  using SeatPtr = std::shared_ptr<Seat>;
  using Input = std::function<void(election::Election&, Instant)>;
  using Timetable = std::set<std::pair<Instant, SeatPtr>>;

  struct LaneState {
    Timetable due;
    /// The calls of the open batch.
    std::vector<std::pair<SeatPtr, election::Action>> open;
    std::uint64_t batch_number = 0;
    std::size_t failures = 0;  // of whole batches, in a row
    /// The backend should have answered by then. An exception may have kept it from that.
    Instant overdue_at = never;
  };
  struct SeatState {
    Seat::Agenda agenda;
    std::optional<Subscription> news;
  };

  // On the loop's thread.
  void add(const SeatPtr& seat);
  void remove(const SeatPtr& seat);
  void update(const SeatPtr& seat, const Input& input = {});
  void update_all(const Input& input);
  void dispatch();
  void send_batch(Lane lane);
  void on_answers(Lane lane, const Answers& answers);
  void fail_batch(Lane lane, const Error& error);
  void follow(const SeatPtr& seat);
  void review_subscriptions();
  LaneState& state_of(Lane lane) { return lanes_.at(static_cast<std::size_t>(lane)); }

  runtime::EventLoop& loop_;
  runtime::CallbackPool& pool_;
  Backend& backend_;

  std::map<SeatPtr, SeatState> seats_;
  std::array<LaneState, lane_count> lanes_;
  Timetable leaderships_;
  std::multiset<Duration> request_timeouts_;
  std::set<SeatPtr> to_follow_;
  std::vector<Subscription> retired_;
  std::optional<Error> halted_;
  runtime::Alarm dispatch_alarm_;
  runtime::Alarm review_alarm_;
  std::optional<runtime::ReadableWatch> tether_mark_;

  std::mutex leaving_mutex_;
  std::set<SeatPtr> leaving_;
};

}  // namespace rollcall::lease
