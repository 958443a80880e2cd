// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/feed_reader.hpp"

#include <mutex>
#include <utility>
#include <vector>

#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::client {
namespace {

/// Of the events that wait for one watch. Its callback may be working through as many.
constexpr std::size_t backlog_bytes_max = std::size_t{1} << 20U;

/// The program's side of a watch. The event loop never owns it, so no destructor of the program
/// runs there.
struct FeedState {
  void report(const Error& error) {
    if (std::exchange(reported, error.code) != error.code && feed.on_error) feed.on_error(error);
  }

  FeedHost host;
  AgentLink::Feed feed;
  std::optional<ErrorCode> reported = {};
};

/// The event loop's side of a watch.
class FeedReader : public Watches::Reader, public std::enable_shared_from_this<FeedReader> {
 public:
  FeedReader(const std::shared_ptr<FeedState>& state, std::stop_token stop)
      : agents_(state->host.agents),
        watches_(state->host.watches),
        queue_(state->host.pool.make_queue()),
        state_(state),
        whole_type_(state->feed.whole_type),
        stop_(std::move(stop)) {
    on_due = [this] { pass_on(std::bind_front(&FeedReader::resume, this, agents_.current())); };
    on_open = [this] {
      pass_on([](FeedState& it) {
        if (std::exchange(it.reported, std::nullopt) && it.feed.on_recovery) it.feed.on_recovery();
      });
    };
    on_event = std::bind_front(&FeedReader::take, this);
    on_error = [this](const Error& error) {
      pass_on([error](FeedState& it) { it.report(error); });
    };
  }

  void close() { queue_->close(); }

 private:
  struct Backlog {
    std::vector<http::StreamEvent> events = {};
    std::size_t bytes = 0;
  };

  void pass_on(std::function<void(FeedState&)> job) {
    queue_->post([self = shared_from_this(), job = std::move(job)] {
      const auto state = self->state_.lock();
      if (state && !self->stop_.stop_requested()) job(*state);
    });
  }

  void take(const http::StreamEvent& event) {
    if (!add_to_backlog(event)) watches_.restart_later(shared_from_this());
  }

  /// False if it is full.
  bool add_to_backlog(const http::StreamEvent& event) {
    const std::lock_guard lock(mutex_);
    if (backlog_.events.empty()) pass_on(std::bind_front(&FeedReader::catch_up, this));
    if (event.type == whole_type_) backlog_ = {};
    if (backlog_.bytes > backlog_bytes_max) return false;
    backlog_.events.push_back(event);
    backlog_.bytes += event.data.size();
    return true;
  }

  /// On a callback thread.
  void catch_up(const FeedState& state) {
    std::unique_lock lock(mutex_);
    const Backlog taken = std::exchange(backlog_, {});
    lock.unlock();
    for (const http::StreamEvent& event : taken.events) {
      io::call_shielded(state.feed.on_event, event);
      if (stop_.stop_requested()) return;
    }
    if (state.feed.on_caught_up) state.feed.on_caught_up();
  }

  /// On a callback thread. Where a feed resumes can depend on the agent, so that must not change.
  void resume(std::size_t agent, FeedState& state) {
    const auto watch = io::or_error([&] { return state.feed.resume(stop_); });
    agents_.loop().post([self = shared_from_this(), agent, watch] {
      const bool can_start = watch && agent == self->agents_.current();
      can_start ? self->watches_.start(self, *watch) : self->watches_.restart_later(self);
    });
    if (!watch && !stop_.stop_requested()) state.report(watch.error());
  }

  Agents& agents_;
  Watches& watches_;
  std::shared_ptr<io::CallbackPool::Queue> queue_;
  std::weak_ptr<FeedState> state_;
  std::optional<std::string> whole_type_;
  std::stop_token stop_;

  std::mutex mutex_;
  /// While it has events, a call of catch_up() is in the queue.
  Backlog backlog_;
};

class FeedSubscription {
 public:
  explicit FeedSubscription(FeedState state)
      : state_(std::make_shared<FeedState>(std::move(state))),
        with_link_(state_->host.link->closing(), [this] { stop_.request_stop(); }),
        reader_(std::make_shared<FeedReader>(state_, stop_.get_token())) {
    post(&Watches::add);
  }
  FeedSubscription(const FeedSubscription&) = delete;
  FeedSubscription& operator=(const FeedSubscription&) = delete;
  ~FeedSubscription() {
    stop_.request_stop();
    reader_->close();
    try {
      post(&Watches::remove);
    } catch (...) {
      io::report_exception("a watch stays open at the agent");
    }
  }

 private:
  void post(void (Watches::*change)(const Watches::ReaderPtr&)) const {
    state_->host.agents.loop().post(std::bind_front(change, &state_->host.watches, reader_));
  }

  std::shared_ptr<FeedState> state_;
  std::stop_source stop_;
  std::stop_callback<std::function<void()>> with_link_;
  std::shared_ptr<FeedReader> reader_;
};

}  // namespace

Subscription read_feed(AgentLink::Feed feed, const FeedHost& host) {
  return Subscription(io::owned_by_this_process(new FeedSubscription({host, std::move(feed)})));
}

}  // namespace rollcall::client
