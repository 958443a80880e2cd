// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/scheduler.hpp"

#include <algorithm>
#include <cstdio>
#include <future>
#include <utility>

#include "system/io/process/always_answered.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/member_thread.hpp"

namespace rollcall::lease {
namespace {

/// The loop's timers stop while the host sleeps, but leases do not.
constexpr Duration sleep_max = std::chrono::seconds(5);

}  // namespace

Scheduler::Scheduler(io::EventLoop& loop, io::CallbackPool& pool, Backend& backend)
    : loop_(loop),
      pool_(pool),
      backend_(backend),
      dispatcher_({.follow = std::bind_front(&Scheduler::follow, this),
                   .on_ended = std::bind_front(&Scheduler::on_ended, this)}),
      dispatch_alarm_(loop, [this] { dispatch(); }) {}

// --- From any thread -----------------------------------------------------------------------------

void Scheduler::resign(const SeatPtr& seat) {
  {
    const std::scoped_lock lock(leaving_mutex_);
    if (!seat->resign()) return;
    leaving_.emplace(seat->key(), seat);
  }
  wake(seat);
}

void Scheduler::wake(const SeatPtr& seat) {
  loop_.post([this, key = seat->key()] {
    dispatcher_.update(key, lease_now());
    dispatch();
  });
}

election::Answer Scheduler::ask(Call call, Duration timeout) {
  if (io::is_member_thread) {
    return std::unexpected(
        Error{ErrorCode::not_allowed, "this call would block the protocol's own thread"});
  }
  const auto promise = std::make_shared<std::promise<election::Answer>>();
  auto future = promise->get_future();
  loop_.post([this, batch = Batch{.calls = {std::move(call)}, .timeout = timeout},
              done = io::always_answered<election::Answer>(
                  [promise](election::Answer answer) { promise->set_value(std::move(answer)); })] {
    backend_.send(Lane::claims, batch, [done](const Answers& answers) { done(answers.front()); });
  });
  return future.get();
}

void Scheduler::renew_all() {
  loop_.post([this] {
    dispatcher_.update_all(lease_now(), [](election::Candidacy& candidacy, Instant now) {
      candidacy.election().renew_soon(now);
    });
    dispatch();
  });
}

void Scheduler::halt(const Error& why) {
  loop_.post([this, why] {
    dispatcher_.halt(why, lease_now());
    dispatch();
  });
}

void Scheduler::await_releases(Duration limit) {
  std::unique_lock lock(leaving_mutex_);
  std::vector<SeatPtr> leaving;
  leaving.reserve(leaving_.size());
  for (const auto& [key, seat] : leaving_) leaving.push_back(seat);
  lock.unlock();
  for (const SeatPtr& seat : leaving) seat->await_leaving(seat->request_timeout() + limit);
  const auto stuck =
      std::ranges::find_if(leaving, [](const SeatPtr& one) { return !one->status().has_left; });
  if (stuck == leaving.end()) return;
  const Error why = (*stuck)->error().value_or(Error{.message = "no answer in time"});
  std::fprintf(stderr, "rollcall: the lease on %s may last until its TTL: %s\n",
               (*stuck)->group().c_str(), why.message.c_str());
}

// --- On the loop's thread ------------------------------------------------------------------------

void Scheduler::add(const SeatPtr& seat) {
  seats_.emplace(seat->key(), seat);
  dispatcher_.add(seat->key(), *seat, lease_now());
  dispatch();
}

void Scheduler::on_ended(Key key) {
  seats_.erase(key);
  const std::scoped_lock lock(leaving_mutex_);
  leaving_.erase(key);
}

void Scheduler::dispatch() {
  if (dispatcher_.is_idle()) return;
  dispatch_alarm_.ring_within(sleep_max);  // first, in case the rest throws
  const Instant now = lease_now();
  dispatcher_.on_deadline(now);
  for (const Lane lane : election::all_lanes) {
    std::uint64_t number = 0;
    try {
      auto batch = dispatcher_.take_batch(lane, {backend_.calls_max(), backend_.attempts_max()},
                                          lease_now());
      if (!batch) continue;
      number = batch->number;
      send_batch(lane, *std::move(batch));
    } catch (...) {
      // A batch that could not be put together is overdue already.
      if (number != 0) {
        dispatcher_.fail_batch(lane, number, io::exception_error(), lease_now());
      }
    }
  }
  dispatch_alarm_.ring_within(std::min(dispatcher_.next_deadline(), now + sleep_max) - now);
  dispatcher_.review_streams(now);  // last, so that an exception here delays no renewal
}

void Scheduler::send_batch(Lane lane, Batch batch) {
  if (lane != Lane::releases) {
    Tether& tether = Tether::of_this_process();
    tether.refresh();
    if (!tether_mark_) tether_mark_.emplace(loop_, tether.reading_end(), [this] { renew_all(); });
    if (!tether.is_marked()) tether_mark_->wait();
  }
  const std::uint64_t number = batch.number;
  backend_.send(lane, std::move(batch), [this, lane, number](const Answers& answers) {
    dispatcher_.on_answers(lane, number, answers, lease_now());
    dispatch();
  });
}

Subscription Scheduler::follow(Key key, const CandidateOptions& options) {
  return backend_.follow(options.group, options.id, [this, key](const election::Position& news) {
    dispatcher_.on_news(key, news, lease_now());
    dispatch();
  });
}

}  // namespace rollcall::lease
