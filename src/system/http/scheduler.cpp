// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/scheduler.hpp"

#include <boost/asio/post.hpp>

#include "system/http/refusals.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::http {

template <class Step>
void RequestScheduler::charge(Duration& used, Step step) {
  const Instant begun = io::current_instant();
  step();
  used += io::current_instant() - begun;
  if (used >= slice) post_slice();
}

void RequestScheduler::on_request(Connection& connection) {
  const Demand demand = connection.demand;
  Duration& used = is_urgent(demand.work) ? urgent_time_ : ordinary_time_;
  if ((used < slice || demand.work == Work::probe) && admission_.start(demand)) {
    return charge(used, [&connection] { connection.proceed(); });
  }
  if (admission_.enqueue(connection.weak_from_this(), demand, io::current_instant())) return;
  refuse_(connection, too_many_waiting(demand.work));
}

void RequestScheduler::on_answered(const Demand& demand) {
  admission_.finish(demand);
  if (admission_.has_waiting(demand.work)) post_slice();
}

void RequestScheduler::on_ready(Connection& connection) {
  ready_.push_back(connection.weak_from_this());
  post_slice();
}

void RequestScheduler::refuse_expired() {
  while (const auto late = admission_.take_expired(io::current_instant())) {
    const auto connection = late->id.lock();
    if (connection) refuse_(*connection, too_many_waiting(late->demand.work));
  }
}

void RequestScheduler::post_slice() {
  if (!std::exchange(is_posted_, true)) boost::asio::post(io_, [this] { run_slice(); });
}

void RequestScheduler::run_slice() {
  is_posted_ = false;
  urgent_time_ = ordinary_time_ = {};
  while (urgent_time_ < slice) {
    const auto next = admission_.next_urgent();
    if (!next) break;
    charge(urgent_time_, [&] { run(*next); });
  }
  while (ordinary_time_ < slice) {
    const auto next = admission_.next_ordinary();
    if (next) charge(ordinary_time_, [&] { run(*next); });
    if (ready_.empty() && !next) break;
    if (ready_.empty()) continue;
    const auto stream = ready_.front().lock();
    ready_.pop_front();
    if (stream) charge(ordinary_time_, [&stream] { stream->take_turn(); });
  }
}

/// A client that only closes its own direction after the request looks gone too, so it is served
/// unless it has had time to give up.
void RequestScheduler::run(const Queues::Waiting& waiting) {
  const auto connection = waiting.id.lock();
  const bool may_skip = !counts_without_caller(waiting.demand.work) &&
                        io::current_instant() - waiting.since >= Connection::client_timeout_min;
  if (connection && !(may_skip && connection->has_client_gone())) return connection->proceed();
  admission_.finish(waiting.demand);
  if (connection) refuse_(*connection, too_many_waiting(waiting.demand.work));
}

}  // namespace rollcall::http
