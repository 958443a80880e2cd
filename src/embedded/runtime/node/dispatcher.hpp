// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "embedded/runtime/node/event_log.hpp"
#include "rollcall/agent.hpp"
#include "system/io/process/callback_slot.hpp"
#include "system/io/process/thread.hpp"

namespace rollcall::runtime {

/// Calls subscribers back for each event, on a separate thread that starts with the first
/// subscriber.
///
/// Order:   each subscriber gets every event after its subscription once, in order.
/// Errors:  if the thread cannot start, events wait in the log, and each new one tries again.
/// Limits:  events wait in the log for a slow subscriber. Those that the log drops in the meantime
///          are replaced by one protocol_warning event that says how many.
/// Threads: subscribe() and close() from any thread, also from a callback. close() waits for the
///          callback under way, except when called from it.
class EventDispatcher {
 public:
  explicit EventDispatcher(std::shared_ptr<EventLog> log);
  ~EventDispatcher();
  EventDispatcher(const EventDispatcher&) = delete;
  EventDispatcher& operator=(const EventDispatcher&) = delete;

  [[nodiscard]] Subscription subscribe(std::function<void(const Event&)> callback);
  void close();
  /// The warning that stands for these events.
  static Event lost_events(std::uint64_t first, std::uint64_t last);

 private:
  struct Subscriber {
    Subscriber(std::function<void(const Event&)> callback, std::uint64_t newest)
        : slot(std::move(callback)),
          seen(newest) {}

    io::CallbackSlot<const Event&> slot;
    std::uint64_t seen;  // the dispatcher's thread only, once it is in the list
  };
  /// Shared with the thread, which outlives the dispatcher when a callback destroys it.
  struct State {
    std::shared_ptr<EventLog> log;
    std::mutex mutex;
    std::condition_variable wake;
    bool has_news = false;
    bool closing = false;
    std::vector<std::shared_ptr<Subscriber>> subscribers;
  };

  static void run(State& state);
  static void note_news(State& state);
  static bool deliver_some(State& state, Subscriber& subscriber);
  static bool is_closing(State& state);
  void wake();

  std::shared_ptr<State> state_;
  std::atomic<bool> has_subscribed_ = false;
  std::mutex thread_mutex_;
  bool has_reported_ = false;  // that the thread could not start
  io::Thread thread_;
  Subscription waker_;  // last: it uses the others
};

}  // namespace rollcall::runtime
