// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/event_handlers.hpp"

#include <algorithm>
#include <condition_variable>
#include <system_error>
#include <utility>

#include "base/phrases.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/handlers/handler_hook.hpp"
#include "daemon/agent/handlers/service_handler.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/thread.hpp"

namespace rollcall::agent {

/// The thread of one chain.
class EventHandlers::Runner {
 public:
  Runner(HandlerChain chain, EventHandlers& owner)
      : chain_(std::move(chain)),
        host_(owner.host_),
        feed_(owner.feed_),
        caller_(owner.timeout_),
        id_(feed_.add(chain_, [this] { signal(is_resumed_); })) {
    if (chain_.trigger.service.empty()) return;
    service_ = std::make_unique<ServiceHandler>(chain_.handlers.front(), host_);
  }
  ~Runner() {
    stop();
    thread_.finish();
    feed_.remove(id_);
  }
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  void start() {
    thread_ = io::Thread("rollcall-handle", io::Thread::helper_stack_bytes, [this] { run(); });
  }
  void wake() { signal(has_news_); }
  void stop() {
    caller_.stop();
    signal(is_stopping_);
  }

  [[nodiscard]] bool runs(const HandlerChain& chain) const { return chain == chain_; }
  [[nodiscard]] bool can_run(const HandlerChain& chain) const {
    return !service_ && chain.name == chain_.name && chain.format == chain_.format;
  }
  void replace(HandlerChain chain) {
    chain_ = std::move(chain);
    feed_.replace(id_, chain_);
  }

 private:
  using Clock = ServiceHandler::Clock;

  void signal(bool& flag) {
    const std::lock_guard lock(mutex_);
    flag = true;
    changed_.notify_one();
  }

  void run() {
    while (await_work()) service_ ? service_->call_if_changed(caller_) : deliver_events();
  }

  /// Returns false after stop(). Events that were held back do not wait for join_time again.
  bool await_work() {
    std::unique_lock lock(mutex_);
    const auto is_urgent = [this] { return is_resumed_ || is_stopping_; };
    changed_.wait_until(lock, service_ ? service_->retry_at() : Clock::time_point::max(),
                        [&] { return has_news_ || is_urgent(); });
    const auto latest = Clock::now() + join_time_max;
    do {
      has_news_ = false;
    } while (!changed_.wait_for(lock, join_time, is_urgent) && has_news_ && Clock::now() < latest);
    is_resumed_ = false;
    return !is_stopping_;
  }

  void deliver_events() {
    const HandlerFeed::Batch batch = feed_.take(id_);
    if (batch.has_lost_events) {
      host_.warn("handler " + batch.chain->name +
                 ": some events were lost before it could be called");
    }
    if (!batch.events.empty()) {
      batch.chain->format == HandlerFormat::serf ? call_as_serf(batch) : call_with_json(batch);
    }
    if (batch.has_lost_events || !batch.events.empty()) feed_.finish(id_);
  }

  void call_with_json(const HandlerFeed::Batch& batch) {
    const Handler& handler = batch.chain->handlers.front();
    const auto json = [](const auto& event) { return api::to_json(to_api(*event)); };
    call(handler, {.text = is_hook(handler.action) ? "[" + joined(batch.events, ",", json) + "]"
                                                   : joined(batch.events, "\n", json) + "\n"});
  }

  void call_as_serf(const HandlerFeed::Batch& batch) {
    for (const SerfCall& one : serf_calls(batch.events, host_.agent.members())) {
      for (const Handler& handler : batch.chain->handlers) {
        if (handler.trigger.wants(*one.first)) call(handler, one.input);
      }
    }
  }

  void call(const Handler& handler, HandlerInput input) {
    if (caller_.is_stopped()) return;
    const std::string error = caller_.call(handler, std::move(input));
    if (!error.empty()) host_.warn(handler_warning(handler, "failed", error));
  }

  HandlerChain chain_;  // for the owner's thread; each batch brings its own
  const HandlerHost& host_;
  HandlerFeed& feed_;
  HandlerCaller caller_;
  std::unique_ptr<ServiceHandler> service_;  // null for events

  std::mutex mutex_;
  std::condition_variable changed_;
  bool has_news_ = true;  // what was before it began
  bool is_resumed_ = false;
  bool is_stopping_ = false;

  HandlerFeed::ChainId id_;
  io::Thread thread_;
};

EventHandlers::EventHandlers(const schema::Settings& settings, HandlerHost host)
    : host_(std::move(host)),
      timeout_(settings.handler_timeout),
      feed_(host_.agent, settings.events_kept) {
  set(chains_of(settings));
}

EventHandlers::~EventHandlers() {
  stop();
}

void EventHandlers::reload(const schema::Settings& settings) {
  timeout_ = settings.handler_timeout;
  feed_.catch_up();
  try {
    set(chains_of(settings));
  } catch (const std::system_error&) {
    host_.warn("some new or changed handlers do not run until the next reload: " +
               io::exception_error().message);
  }
}

void EventHandlers::set(std::vector<HandlerChain> chains) {
  std::erase_if(chains, [](const HandlerChain& chain) { return !chain.trigger.query.empty(); });
  // All join the feed before one starts to read it, or the others would miss the first events.
  Runners added;
  for (HandlerChain& chain : reuse_runners(std::move(chains))) {
    added.push_back(std::make_unique<Runner>(std::move(chain), *this));
  }
  for (auto& runner : added) {
    const std::lock_guard lock(mutex_);
    runner->start();
    runners_.push_back(std::move(runner));
  }
}

std::vector<HandlerChain> EventHandlers::reuse_runners(std::vector<HandlerChain> chains) {
  Runners unused;  // joined after the lock is released
  const std::lock_guard lock(mutex_);
  unused.swap(runners_);
  for (const auto fits : {&Runner::runs, &Runner::can_run}) {
    for (auto& runner : unused) {
      const auto chain = std::ranges::find_if(
          chains, [&](const HandlerChain& one) { return (*runner.*fits)(one); });
      if (chain == chains.end()) continue;
      runner->replace(std::move(*chain));
      chains.erase(chain);
      runners_.push_back(std::move(runner));
    }
    std::erase(unused, nullptr);
  }
  for (const auto& runner : unused) runner->stop();
  return chains;
}

void EventHandlers::wake() {
  const std::lock_guard lock(mutex_);
  for (const auto& runner : runners_) runner->wake();
}

void EventHandlers::stop() {
  set({});
}

}  // namespace rollcall::agent
