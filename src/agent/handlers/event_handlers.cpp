// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/handlers/event_handlers.hpp"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <future>
#include <mutex>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

#include <sys/eventfd.h>

#include "agent/api/api_json.hpp"
#include "agent/api/service_lookup.hpp"
#include "agent/auth/redaction.hpp"
#include "agent/handlers/handler_hook.hpp"
#include "agent/handlers/handler_trigger.hpp"
#include "base/text.hpp"
#include "discovery/catalog.hpp"
#include "io/system/command.hpp"
#include "io/system/exceptions.hpp"
#include "io/system/thread.hpp"
#include "io/system/worker.hpp"
#include "member/services/service_facts.hpp"

namespace rollcall::agent {
namespace {

using HandlerClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds stop_look{50};
constexpr std::size_t events_at_once = 4096;
/// Each has a thread.
constexpr std::size_t handlers_max = 64;

}  // namespace

std::vector<FieldProblem> problems_of_handlers(const schema::Settings& settings) {
  std::vector<FieldProblem> problems;
  if (settings.handlers.size() > handlers_max) {
    problems.push_back({"handler", "found " + std::to_string(settings.handlers.size()) +
                                       "; allowed: at most " + std::to_string(handlers_max)});
  }
  for (const auto& [on, action] : settings.handlers) {
    if (!parse_trigger(on)) {
      problems.push_back({"handler", "found '" + shown(on) + "'; allowed: " + trigger_rule()});
    }
    if (!is_action(action)) {
      problems.push_back(
          {"handler",
           "found '" + shown(redacted_action(action)) +
               "'; allowed: a command line (such as curl, for https), or http://HOST:PORT/PATH"});
    }
  }
  return problems;
}

class EventHandlers::Handler {
 public:
  Handler(std::string on, std::string action, Host host, std::uint64_t since)
      : on_(std::move(on)),
        action_(std::move(action)),
        host_(std::move(host)),
        trigger_(parse_trigger(on_).value_or(Trigger())),
        since_(since),
        catalog_(discovery::start_index()),
        thread_("rollcall-handle", runtime::Thread::helper_stack_bytes, [this] { run(); }) {}
  ~Handler() {
    if (thread_.is_running()) thread_.join();
  }
  Handler(const Handler&) = delete;
  Handler& operator=(const Handler&) = delete;

  void wake() {
    const std::lock_guard lock(mutex_);
    has_news_ = true;
    changed_.notify_one();
  }
  [[nodiscard]] const std::string& action() const { return action_; }
  /// Returns the last event that it has taken.
  std::uint64_t finish() {
    stop();
    thread_.join();
    return since_;
  }
  void stop() {
    ::eventfd_write(stop_.get(), 1);
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
    changed_.notify_one();
  }

 private:
  void run() {
    while (await_news() && await_rest()) {
      const std::string news = trigger_.service.empty() ? take_events() : take_service();
      if (!news.empty()) on_called(call(news));
    }
  }

  /// False: this is the end.
  bool await_news() {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, retry_at_, [this] { return has_news_ || is_stopping_; });
    has_news_ = false;
    if (HandlerClock::now() >= retry_at_) retry_at_ = HandlerClock::time_point::max();
    return !is_stopping_;
  }
  /// Until nothing more has happened for a while, or for long enough. False: this is the end.
  bool await_rest() {
    std::unique_lock lock(mutex_);
    const auto latest = HandlerClock::now() + join_time_max;
    do {
      has_news_ = false;
      changed_.wait_for(lock, join_time, [this] { return is_stopping_; });
    } while (has_news_ && !is_stopping_ && HandlerClock::now() < latest);
    return !is_stopping_;
  }

  /// Those that are wanted, a line each.
  std::string take_events() {
    std::string lines;
    const EventBatch batch = host_.agent.events_since(since_, events_at_once);
    if (batch.gap) {
      host_.complain("handler " + on_ + ": some events were lost before it could be called");
    }
    for (const auto& event : batch.events) {
      since_ = event->index;
      if (!trigger_.wants(*event)) continue;
      lines += api::to_json(to_api(*event)) + '\n';
    }
    if (batch.events.size() == events_at_once) wake();
    return lines;
  }

  /// The answer of a look-up, if it is not the one that was told.
  std::string take_service() {
    if (!host_.knows_services()) return {};
    catalog_.update(host_.agent.members());
    index_ = catalog_.index_of(trigger_.service);
    if (index_ == told_ || !catalog_.is_inside()) return {};
    const auto found = look_up(catalog_, trigger_.service, {});
    // Why one is as it is, and how far away, is nothing to act upon.
    auto servers = found.instances;
    for (auto& one : servers) {
      one.note.clear();
      one.rtt_ms.reset();
    }
    servers_ = api::to_json(servers);
    // What has failed with these servers is not to be tried again yet.
    const bool is_pausing = retry_at_ != HandlerClock::time_point::max();
    if (is_pausing && servers_ == failed_servers_) return {};
    if (servers_ == told_servers_) {
      told_ = index_;
      return {};
    }
    return api::to_json(found) + "\n";
  }

  /// Several events are a list.
  [[nodiscard]] std::string body_of(std::string news) const {
    news.pop_back();
    if (!trigger_.service.empty()) return news;
    std::ranges::replace(news, '\n', ',');
    return "[" + news + "]";
  }

  /// What went wrong; empty: nothing.
  std::string call(const std::string& news) {
    if (is_hook(action_)) return post(news);
    const runtime::CommandResult result = runtime::run_command(
        {.line = action_, .timeout = call_time_max, .input = news}, stop_.get());
    if (result.exit_code == 0) return {};
    const std::string output = result.output.substr(0, result.output.find('\n'));
    return result.exit_code ? "exit code " + std::to_string(*result.exit_code) + ": " + output
                            : output;
  }

  /// On a thread that is left to itself at the end: a name server that is silent would hold up the
  /// agent's own end.
  std::string post(const std::string& news) {
    const auto answer = std::make_shared<std::promise<std::string>>();
    std::future<std::string> trouble = answer->get_future();
    const bool is_taken = poster_.post([action = action_, body = body_of(news), answer] {
      const auto posted = post_to_hook(action, body, post_time_max);
      answer->set_value(posted ? std::string() : posted.error());
    });
    if (!is_taken) return poster_.why_refused("the previous POST is still in progress");
    while (trouble.wait_for(stop_look) != std::future_status::ready) {
      if (is_at_end()) return "it was abandoned because this agent stopped";
    }
    return trouble.get();
  }

  bool is_at_end() {
    const std::lock_guard lock(mutex_);
    return is_stopping_;
  }

  void on_called(const std::string& trouble) {
    if (trouble.empty()) {
      told_ = index_;
      told_servers_ = servers_;
      retry_at_ = HandlerClock::time_point::max();
      pause_ = retry_min;
      return;
    }
    const bool is_state = !trigger_.service.empty();
    host_.complain("handler " + on_ + ": '" + shown(redacted_action(action_)) + "' failed" +
                   (is_state ? ", retrying: " : ": ") + member::fitting_note(trouble));
    if (!is_state) return;
    // Nobody knows how far it came, so that even what was told before is to be told again.
    told_ = 0;
    told_servers_.clear();
    failed_servers_ = servers_;
    retry_at_ = HandlerClock::now() + pause_;
    pause_ = std::min(pause_ * 2, retry_max);
  }

  std::string on_;
  std::string action_;
  Host host_;
  /// Readable when its command is to end.
  runtime::UniqueFd stop_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  Trigger trigger_;

  std::mutex mutex_;
  std::condition_variable changed_;
  bool has_news_ = true;  // what was before it began
  bool is_stopping_ = false;

  // Of its own thread.
  std::uint64_t since_;
  discovery::Catalog catalog_;
  std::uint64_t index_ = 0;
  std::uint64_t told_ = 0;
  std::string servers_;
  std::string told_servers_;
  std::string failed_servers_;
  HandlerClock::time_point retry_at_ = HandlerClock::time_point::max();
  std::chrono::seconds pause_ = retry_min;

  runtime::Worker poster_{"rollcall-post", 1, runtime::Worker::AtEnd::abandon};

  runtime::Thread thread_;  // last: it uses all of the above
};

EventHandlers::EventHandlers(const Tags& handlers, Host host) : host_(std::move(host)) {
  set(handlers, 0);
}

void EventHandlers::reload(const Tags& handlers) {
  try {
    set(handlers, host_.agent.status().event_index);
  } catch (const std::system_error&) {
    host_.complain("some new or changed handlers do not run until the next reload: " +
                   runtime::exception_error().message);
  }
}

void EventHandlers::set(const Tags& handlers, std::uint64_t since) {
  decltype(handlers_) ended;
  for (auto at = handlers_.begin(); at != handlers_.end();) {
    const auto one = at++;
    const auto wanted = handlers.find(one->first);
    if (wanted != handlers.end() && wanted->second == one->second->action()) continue;
    one->second->stop();
    const std::lock_guard lock(mutex_);
    ended.insert(handlers_.extract(one));
  }
  for (const auto& [on, action] : handlers) {
    // Queries are for QueryAnswerers.
    if (handlers_.contains(on) || !parse_trigger(on)->query.empty()) continue;
    const std::uint64_t from = ended.contains(on) ? ended.at(on)->finish() : since;
    const std::lock_guard lock(mutex_);
    handlers_.emplace(on, std::make_unique<Handler>(on, action, host_, from));
  }
}

EventHandlers::~EventHandlers() {
  stop();
}

void EventHandlers::wake() {
  const std::lock_guard lock(mutex_);
  for (const auto& [on, handler] : handlers_) handler->wake();
}

void EventHandlers::stop() {
  set({}, 0);
}

}  // namespace rollcall::agent
