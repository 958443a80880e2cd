// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>

#include "client/lease/backend.hpp"
#include "client/lease/seat.hpp"
#include "system/io/process/callback_pool.hpp"
#include "system/io/process/event_loop.hpp"

namespace rollcall::lease {

/// Runs the election::Dispatcher of one Client or Agent on an event loop, and connects it to the
/// backend.
///
/// Threads: any. Stop the loop before the scheduler is destroyed.
class Scheduler {
 public:
  Scheduler(io::EventLoop& loop, io::CallbackPool& pool, Backend& backend);

  /// The candidate keeps `scheduler` alive. Errors: invalid_option, with the field; overloaded.
  static std::expected<Candidate, Error> stand(std::shared_ptr<Scheduler> scheduler,
                                               const CandidateOptions& options,
                                               Candidate::OnChange on_change);

  /// Candidate::set_meta() as a function, which may outlive the candidate.
  using MetaSetter = std::function<std::expected<void, Error>(const Candidate::Meta&)>;
  static MetaSetter meta_setter(const Candidate& candidate);

  void resign(const std::shared_ptr<Seat>& seat);
  /// The program has given the seat something to send.
  void wake(const std::shared_ptr<Seat>& seat);
  /// Sends one call beside those of the dispatcher, and waits for its answer.
  election::Answer ask(Call call, Duration timeout);
  /// Renews all leases now, for example to name a new witness.
  void renew_all();
  /// Ends all joins and renewals. Releases go on.
  void halt(const Error& why);
  /// Gives the candidates that have resigned `limit` more than their destructors did. If a release
  /// is still open then, says so on standard error.
  void await_releases(Duration limit);

 private:
  using SeatPtr = std::shared_ptr<Seat>;
  using Key = election::Dispatcher::Key;

  // On the loop's thread.
  void add(const SeatPtr& seat);
  void on_ended(Key key);
  void dispatch();
  void send_batch(Lane lane, Batch batch);
  Subscription follow(Key key, const CandidateOptions& options);

  io::EventLoop& loop_;
  io::CallbackPool& pool_;
  Backend& backend_;

  std::map<Key, SeatPtr> seats_;  // those that the dispatcher knows
  election::Dispatcher dispatcher_;
  io::Alarm dispatch_alarm_;
  std::optional<io::ReadableWatch> tether_mark_;

  std::mutex leaving_mutex_;
  std::map<Key, SeatPtr> leaving_;
};

}  // namespace rollcall::lease
