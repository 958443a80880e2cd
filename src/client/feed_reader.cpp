// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/feed_reader.hpp"

#include <atomic>
#include <utility>

#include "io/system/exceptions.hpp"
#include "io/system/forks.hpp"

namespace rollcall::client {
namespace {

/// Of the events that wait for one watch's callback.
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
  void pass_on(std::function<void(FeedState&)> job) {
    queue_->post([self = shared_from_this(), job = std::move(job)] {
      const auto state = self->state_.lock();
      if (state && !self->stop_.stop_requested()) job(*state);
    });
  }

  void take(const http::StreamEvent& event) {
    if (backlog_bytes_ > backlog_bytes_max) return watches_.restart_later(shared_from_this());
    backlog_bytes_ += event.data.size();
    pass_on([this, event](FeedState& it) {
      backlog_bytes_ -= event.data.size();
      it.feed.on_event(event);
    });
  }

  /// On a callback thread. Where a feed resumes can depend on the agent, so that must not change.
  void resume(std::size_t agent, FeedState& state) {
    const auto watch = runtime::or_error([&] { return state.feed.resume(stop_); });
    agents_.loop().post([self = shared_from_this(), agent, watch] {
      const bool can_start = watch && agent == self->agents_.current();
      can_start ? self->watches_.start(self, *watch) : self->watches_.restart_later(self);
    });
    if (!watch && !stop_.stop_requested()) state.report(watch.error());
  }

  Agents& agents_;
  Watches& watches_;
  std::shared_ptr<runtime::CallbackPool::Queue> queue_;
  std::weak_ptr<FeedState> state_;
  std::stop_token stop_;
  std::atomic<std::size_t> backlog_bytes_ = 0;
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
      runtime::report_exception("a watch stays open at the agent");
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
  return Subscription(
      runtime::owned_by_this_process(new FeedSubscription({host, std::move(feed)})));
}

}  // namespace rollcall::client
