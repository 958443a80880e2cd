// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lease/scheduler.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "io/system/exceptions.hpp"

namespace rollcall::lease {
namespace {

using election::Election;

/// A leader is followed only after about this time, so a short turn with a free lock needs no
/// watch. Watches also end about this late, so that the client's stream stays open between two
/// turns.
constexpr Duration review_delay = std::chrono::milliseconds(200);
/// The loop's timers stop while the host sleeps, but leases do not.
constexpr Duration sleep_max = std::chrono::seconds(5);
/// An agent accepts a body of 64 KiB, and the last call of a batch may add 30 KiB to this.
constexpr std::size_t batch_bytes_max = std::size_t{32} << 10U;

/// An upper bound of a call's size as JSON.
std::size_t encoded_bytes(const Call& call) {
  constexpr std::size_t fixed_bytes = 200;
  constexpr std::size_t escape_bytes = 6;
  constexpr std::size_t shard_bytes = 48;
  std::size_t text = call.member.address.size() + call.member.check.target.size();
  for (const auto& [key, value] : call.member.meta) text += key.size() + value.size() + 1;
  return fixed_bytes + call.group.size() + call.member.id.size() + call.claim.size() +
         escape_bytes * text + shard_bytes * call.request.shards.size();
}

}  // namespace

Scheduler::Scheduler(runtime::EventLoop& loop, runtime::CallbackPool& pool, Backend& backend)
    : loop_(loop),
      pool_(pool),
      backend_(backend),
      dispatch_alarm_(loop, [this] { dispatch(); }),
      review_alarm_(loop, [this] { review_subscriptions(); }) {}

// --- From any thread -----------------------------------------------------------------------------

void Scheduler::resign(const SeatPtr& seat) {
  {
    const std::lock_guard lock(leaving_mutex_);
    if (!seat->resign()) return;
    leaving_.insert(seat);
  }
  wake(seat);
}

void Scheduler::wake(const SeatPtr& seat) {
  loop_.post([this, seat] {
    update(seat);
    dispatch();
  });
}

void Scheduler::renew_all() {
  loop_.post([this] { update_all(&Election::renew_soon); });
}

void Scheduler::halt(const Error& why) {
  loop_.post([this, why] {
    halted_ = why;
    update_all([&why](Election& election, Instant) { election.halt(why); });
  });
}

void Scheduler::await_releases(Duration limit) {
  std::unique_lock lock(leaving_mutex_);
  const std::set<SeatPtr> leaving = leaving_;
  lock.unlock();
  for (const SeatPtr& seat : leaving) seat->await_leaving(seat->request_timeout() + limit);
  const auto stuck =
      std::ranges::find_if(leaving, [](const SeatPtr& one) { return !one->status().has_left; });
  if (stuck == leaving.end()) return;
  const Error why = (*stuck)->error().value_or(Error{.message = "no answer in time"});
  std::fprintf(stderr, "rollcall: the lease on %s may last until its TTL: %s\n",
               (*stuck)->group().c_str(), why.message.c_str());
}

// --- Seats ---------------------------------------------------------------------------------------

void Scheduler::add(const SeatPtr& seat) {
  request_timeouts_.insert(seat->request_timeout());
  seats_.try_emplace(seat);
  update(seat, [this](Election& election, Instant) {
    if (halted_) election.halt(*halted_);
  });
  dispatch();
}

void Scheduler::remove(const SeatPtr& seat) {
  if (auto& news = seats_.at(seat).news) {
    retired_.push_back(*std::move(news));
    review_alarm_.ring_within(review_delay);
  }
  to_follow_.erase(seat);
  seats_.erase(seat);
  request_timeouts_.erase(request_timeouts_.find(seat->request_timeout()));
  const std::lock_guard lock(leaving_mutex_);
  leaving_.erase(seat);
}

void Scheduler::update(const SeatPtr& seat, const Input& input) {
  const auto found = seats_.find(seat);
  if (found == seats_.end()) return;
  const Seat::Agenda next = seat->apply(input);
  const Seat::Agenda before = std::exchange(found->second.agenda, next);
  state_of(before.lane).due.erase({before.request_at, seat});
  state_of(Lane::releases).due.erase({before.hand_over_at, seat});
  leaderships_.erase({before.leads_until, seat});
  if (next.has_ended) return remove(seat);
  if (next.request_at != never) state_of(next.lane).due.emplace(next.request_at, seat);
  if (next.hand_over_at != never) state_of(Lane::releases).due.emplace(next.hand_over_at, seat);
  if (next.leads_until != never) leaderships_.emplace(next.leads_until, seat);
  if (!next.is_in_group || before.is_in_group) return;
  if (next.leads_until == never || seat->has_shards()) return follow(seat);
  to_follow_.insert(seat);
  review_alarm_.ring_within(review_delay);
}

void Scheduler::update_all(const Input& input) {
  for (auto next = seats_.begin(); next != seats_.end();) update(SeatPtr((next++)->first), input);
  dispatch();
}

// --- Requests ------------------------------------------------------------------------------------

void Scheduler::dispatch() {
  if (seats_.empty()) return;
  dispatch_alarm_.ring_within(sleep_max);  // first, in case the rest throws
  const Instant now = lease_now();
  while (!leaderships_.empty() && leaderships_.begin()->first <= now) {
    update(SeatPtr(leaderships_.begin()->second));
  }
  for (const Lane lane : {Lane::renewals, Lane::releases, Lane::claims}) {
    if (state_of(lane).overdue_at <= now) {
      fail_batch(lane, {ErrorCode::timeout, "the request was not answered in time"});
    }
    try {
      if (state_of(lane).open.empty()) send_batch(lane);
    } catch (...) {
      fail_batch(lane, runtime::exception_error());
    }
  }
  Instant next = leaderships_.empty() ? never : leaderships_.begin()->first;
  for (const LaneState& lane : lanes_) {
    const bool can_send = lane.open.empty() && !lane.due.empty();
    next = std::min(next, can_send ? lane.due.begin()->first : lane.overdue_at);
  }
  dispatch_alarm_.ring_within(std::min(next, now + sleep_max) - now);
}

void Scheduler::send_batch(Lane lane) {
  LaneState& state = state_of(lane);
  const Instant now = lease_now();
  Batch batch;
  std::size_t bytes = 0;
  state.open.reserve(backend_.calls_max());
  while (!state.due.empty() && state.due.begin()->first <= now && bytes < batch_bytes_max &&
         batch.calls.size() < backend_.calls_max()) {
    const SeatPtr seat = state.due.begin()->second;
    if (auto call = seat->take_call(lane)) {
      state.open.emplace_back(seat, call->request.action);
      bytes += encoded_bytes(*call);
      batch.timeout = std::max(batch.timeout, seat->request_timeout());
      batch.calls.push_back(*std::move(call));
    }
    update(seat);
  }
  if (batch.calls.empty()) return;
  // The shortest lease may be next in this lane. But if no agent is quick enough for it, the longer
  // leases must not be lost with it.
  if (lane == Lane::renewals && state.failures < backend_.attempts_max() &&
      !request_timeouts_.empty()) {
    batch.timeout = *request_timeouts_.begin();
  }
  if (lane != Lane::releases) {
    Tether& tether = Tether::of_this_process();
    tether.refresh();
    if (!tether_mark_) tether_mark_.emplace(loop_, tether.reading_end(), [this] { renew_all(); });
    if (!tether.is_marked()) tether_mark_->wait();
  }
  const auto attempts = static_cast<int>(backend_.attempts_max());
  state.overdue_at = now + attempts * (batch.timeout + std::chrono::seconds(2));
  backend_.send(lane, std::move(batch),
                [this, lane, number = state.batch_number](const Answers& answers) {
                  if (state_of(lane).batch_number == number) on_answers(lane, answers);
                  dispatch();
                });
}

void Scheduler::on_answers(Lane lane, const Answers& answers) {
  LaneState& state = state_of(lane);
  for (std::size_t i = 0; i < state.open.size(); ++i) {
    const SeatPtr& seat = state.open[i].first;
    const election::Action action = state.open[i].second;
    const election::Answer& answer = answers.at(i);
    if (answer && !answer->is_watched) seat->set_why_unwatched(backend_.why_unwatched());
    seat->on_answer(action, answer);
    update(seat);
  }
  const bool has_success = std::ranges::any_of(answers, &election::Answer::has_value);
  state.failures = has_success ? 0 : state.failures + 1;
  state.open.clear();
  state.overdue_at = never;
  ++state.batch_number;
}

void Scheduler::fail_batch(Lane lane, const Error& error) {
  state_of(lane).overdue_at = lease_now();  // if this throws, it is tried again
  on_answers(lane, Answers(state_of(lane).open.size(), std::unexpected(error)));
}

// --- News ----------------------------------------------------------------------------------------

void Scheduler::follow(const SeatPtr& seat) {
  std::optional<Subscription>& subscription = seats_.at(seat).news;
  if (subscription) return;
  const auto on_news = [this, weak = std::weak_ptr(seat)](const Backend::News& news) {
    update(weak.lock(), [&news](Election& election, Instant now) {
      if (const auto* const position = std::get_if<election::Position>(&news)) {
        return election.on_position(*position, now);
      }
      election.on_change(std::get<election::Change>(news), now);
    });
    dispatch();
  };
  subscription = backend_.follow(seat->group(), seat->id(), on_news);
}

void Scheduler::review_subscriptions() {
  for (const SeatPtr& seat : std::exchange(to_follow_, {})) follow(seat);
  retired_.clear();
}

}  // namespace rollcall::lease
