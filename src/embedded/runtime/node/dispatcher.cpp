// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/dispatcher.hpp"

#include <chrono>
#include <cstdio>
#include <string>
#include <system_error>
#include <utility>

#include "system/io/process/background.hpp"
#include "system/io/process/exceptions.hpp"

namespace rollcall::runtime {
namespace {

/// Events given to one subscriber before the next has its turn.
constexpr std::size_t events_per_turn = 64;

}  // namespace

EventDispatcher::EventDispatcher(std::shared_ptr<EventLog> log)
    : state_(std::make_shared<State>()) {
  state_->log = std::move(log);
  waker_ = state_->log->on_append([this] {
    if (has_subscribed_) wake();
  });
}

EventDispatcher::~EventDispatcher() {
  close();
}

Subscription EventDispatcher::subscribe(std::function<void(const Event&)> callback) {
  auto subscriber = std::make_shared<Subscriber>(std::move(callback), state_->log->newest());
  {
    const std::scoped_lock lock(state_->mutex);
    if (state_->closing) return {};
    state_->subscribers.push_back(subscriber);
  }
  has_subscribed_ = true;
  wake();  // an event may have come meanwhile
  auto* const slot = &subscriber->slot;
  return Subscription(io::end_on_release(
      std::shared_ptr<io::CallbackSlot<const Event&>>(std::move(subscriber), slot)));
}

/// Starts the thread if it does not run yet.
void EventDispatcher::wake() {
  note_news(*state_);
  const std::scoped_lock lock(thread_mutex_);
  if (thread_.is_running() || is_closing(*state_)) return;
  try {
    thread_ = io::Thread("rollcall-events", io::Thread::user_stack_bytes, [state = state_] {
      io::rerun_after_exceptions({}, [&state] {
        note_news(*state);
        run(*state);
      });
    });
  } catch (const std::system_error&) {
    if (std::exchange(has_reported_, true)) return;
    std::fprintf(stderr, "rollcall: events are delayed: %s\n",
                 io::exception_error().message.c_str());
  }
}

void EventDispatcher::note_news(State& state) {
  std::unique_lock lock(state.mutex);
  state.has_news = true;
  lock.unlock();  // or the thread wakes only to wait for the lock
  state.wake.notify_one();
}

void EventDispatcher::run(State& state) {
  for (;;) {
    std::vector<std::shared_ptr<Subscriber>> turn;
    {
      std::unique_lock lock(state.mutex);
      state.wake.wait(lock, [&state] { return state.has_news || state.closing; });
      if (state.closing) return;
      state.has_news = false;
      std::erase_if(state.subscribers, [](const auto& one) { return one->slot.has_ended(); });
      turn = state.subscribers;
    }
    bool is_more = true;
    while (is_more && !is_closing(state)) {
      is_more = false;
      for (const auto& subscriber : turn) is_more |= deliver_some(state, *subscriber);
      // One that has come meanwhile does not wait until the slowest is done.
      const std::scoped_lock lock(state.mutex);
      turn = state.subscribers;
    }
  }
}

/// Returns whether there may be more.
bool EventDispatcher::deliver_some(State& state, Subscriber& subscriber) {
  const EventBatch batch = state.log->since(subscriber.seen, events_per_turn);
  if (batch.events.empty()) return false;
  const std::uint64_t first = batch.events.front()->index;
  if (batch.gap) subscriber.slot.call(lost_events(subscriber.seen + 1, first - 1));
  for (const auto& event : batch.events) {
    if (is_closing(state)) return false;
    subscriber.seen = event->index;
    subscriber.slot.call(*event);
  }
  return true;
}

bool EventDispatcher::is_closing(State& state) {
  const std::scoped_lock lock(state.mutex);
  return state.closing;
}

Event EventDispatcher::lost_events(std::uint64_t first, std::uint64_t last) {
  Event event;
  event.index = last;
  event.type = EventType::protocol_warning;
  event.time = std::chrono::system_clock::now();
  event.message = "events " + std::to_string(first) + " to " + std::to_string(last) +
                  " were dropped, because this subscriber was too slow";
  return event;
}

void EventDispatcher::close() {
  {
    const std::scoped_lock lock(state_->mutex);
    state_->closing = true;
    state_->wake.notify_one();
  }
  io::Thread ending;
  {
    const std::scoped_lock lock(thread_mutex_);
    ending = std::move(thread_);
  }
  ending.finish();  // from a callback: it holds its state, and ends after that
}

}  // namespace rollcall::runtime
