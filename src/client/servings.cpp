// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/servings.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstdio>
#include <mutex>
#include <utility>

#include "base/schema/service_fields.hpp"
#include "client/client.hpp"
#include "client/served_health.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall::client {
namespace {

/// The agent answers from memory. A connection that has died silently must not cost a whole TTL.
constexpr Duration renewal_timeout = std::chrono::seconds(2);

bool is_lasting_refusal(ErrorCode code) {
  return code == ErrorCode::invalid_option || code == ErrorCode::name_in_use ||
         code == ErrorCode::not_allowed || code == ErrorCode::denied;
}

/// A report came while the hold had lapsed, or before it was repeated at a new agent.
bool is_service_absent(const Error& error) {
  return error.code == ErrorCode::invalid_option &&
         error.message.starts_with("this member offers no service");
}

/// After a storage error, the report is in effect.
bool is_report_worth_repeating(const Error& error) {
  return is_service_absent(error) ||
         (!is_lasting_refusal(error.code) && error.code != ErrorCode::storage &&
          error.code != ErrorCode::closed);
}

}  // namespace

/// What the program's thread and the event loop share about one service.
class Servings::Ticket {
 public:
  Ticket(api::ServedService wanted, AbsentAgent absent_agent,
         std::shared_ptr<io::CallbackPool::Queue> warnings)
      : id_(serving_id(wanted.service)),
        ttl_(wanted.service.ttl),
        absent_agent_(absent_agent),
        warnings_(std::move(warnings)),
        health_(std::move(wanted)) {}

  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] Duration ttl() const { return ttl_; }
  [[nodiscard]] bool waits_for_agent() const { return absent_agent_ == AbsentAgent::wait; }

  /// Calls a function of ServedHealth under the lock.
  template <class Function, class... Arguments>
  auto with_health(Function function, const Arguments&... arguments) {
    const std::scoped_lock lock(mutex_);
    return std::invoke(function, health_, arguments...);
  }

  std::optional<ServedHealth::Report> undelivered_report() {
    return with_health(&ServedHealth::next_undelivered, io::current_instant());
  }

  void on_held() {
    const std::scoped_lock lock(mutex_);
    if (stage_ == Stage::late) warn("the service " + id_ + " is now registered");
    stage_ = Stage::confirmed;
    error_.reset();
    changed_.notify_all();
  }

  /// Once serve() has returned, nobody else would hear of it. An agent's restart is not worth a
  /// word.
  void on_error(const Error& error) {
    const std::scoped_lock lock(mutex_);
    const bool is_news = !error_ || error_->code != error.code;
    error_ = error;
    changed_.notify_all();
    if (stage_ == Stage::starting || !is_news || error.code == ErrorCode::unreachable) return;
    warn((stage_ == Stage::late ? "cannot register the service " : "cannot renew the service ") +
         id_ + ": " + error.message);
  }

  void on_released() {
    const std::scoped_lock lock(mutex_);
    is_released_ = true;
    changed_.notify_all();
  }

  std::expected<void, Error> await_start(const std::stop_token& closing, Duration timeout) {
    std::unique_lock lock(mutex_);
    if (waits_for_agent()) timeout = std::min(timeout, renewal_timeout);
    changed_.wait_for(lock, closing, timeout, [this] {
      return stage_ == Stage::confirmed ||
             (error_ && (waits_for_agent() || is_lasting_refusal(error_->code)));
    });
    if (closing.stop_requested()) {
      return std::unexpected(Error{ErrorCode::closed, "the client is closed"});
    }
    if (stage_ == Stage::confirmed) return {};
    const Error error =
        error_.value_or(Error{ErrorCode::unreachable, "the agent did not answer in time"});
    if (!waits_for_agent() || is_lasting_refusal(error.code)) return std::unexpected(error);
    stage_ = Stage::late;
    warn("the service " + id_ + " is not registered yet: " + error.message + "; trying again");
    return {};
  }

  /// A service that was never confirmed is not worth a second timeout.
  void await_release(Duration timeout) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, timeout, [this] { return is_released_ || stage_ != Stage::confirmed; });
  }

 private:
  enum class Stage : std::uint8_t {
    starting,  // serve() has not returned
    late,      // it has returned without the agent
    confirmed  // the agent has held the service at least once
  };

  void warn(const std::string& message) const {
    warnings_->post([text = "rollcall: " + message] {
      std::fprintf(stderr, "%s\n", text.c_str());  // this may block, so not on the loop
    });
  }

  std::string id_;
  Duration ttl_;
  AbsentAgent absent_agent_;
  std::shared_ptr<io::CallbackPool::Queue> warnings_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  ServedHealth health_;
  Stage stage_ = Stage::starting;
  std::optional<Error> error_;  // of the latest attempt
  bool is_released_ = false;
};

Servings::Servings(Agents& agents, io::CallbackPool& pool)
    : agents_(agents),
      pool_(pool),
      alarm_(agents.loop(), [this] { advance(); }) {}

std::expected<Serving, Error> Servings::serve(api::ServedService wanted, AbsentAgent absent_agent,
                                              std::shared_ptr<void> owner,
                                              const std::stop_token& closing, Duration timeout) {
  if (wanted.service.ttl == Duration::zero()) wanted.service.ttl = ttl_default;
  const Key key = ++last_key_;
  const auto ticket = std::make_shared<Ticket>(std::move(wanted), absent_agent, pool_.make_queue());
  struct Hold {
    std::shared_ptr<void> owner;
    std::function<void()> release;

    ~Hold() {
      try {
        release();
      } catch (...) {
        io::report_exception("a service may stay registered");
      }
    }
  };
  const auto release = [this, key, ticket, timeout] {
    agents_.loop().post([this, key, ticket] { remove(key, ticket); });
    ticket->await_release(timeout);
  };
  auto hold = io::owned_by_this_process(new Hold{std::move(owner), release});
  agents_.loop().post([this, key, ticket] { add(key, ticket); });
  auto started = ticket->await_start(closing, timeout);
  if (!started) return std::unexpected(std::move(started).error());
  return Serving(ticket->id(), std::move(hold));
}

std::map<Servings::Key, Servings::TicketPtr> Servings::tickets_taking(
    const std::string& report_id) {
  const std::scoped_lock lock(held_mutex_);
  std::map<Key, TicketPtr> tickets;
  for (const auto& [key, ticket] : held_) {
    if (ticket->with_health(&ServedHealth::takes, report_id)) tickets.emplace(key, ticket);
  }
  return tickets;
}

std::expected<void, Error> Servings::report(const std::string& id, const api::Report& body,
                                            const SendReport& send) {
  const auto tickets = tickets_taking(id);
  ServedHealth::Report latest{id, body, io::current_instant()};
  // The loop may be repeating an older report, which could arrive after this one.
  const bool may_be_overtaken = std::ranges::any_of(
      tickets, [](const auto& one) { return one.second->undelivered_report().has_value(); });
  auto sent = send();
  const bool is_missed = !sent && is_report_worth_repeating(sent.error());
  if (!sent && !is_missed && sent.error().code != ErrorCode::storage) return sent;
  latest.is_delivered = !is_missed && !may_be_overtaken;
  for (const auto& one : tickets) {
    one.second->with_health(&ServedHealth::record, latest);
    if (latest.is_delivered) continue;
    agents_.loop().post([this, key = one.first] {
      schedule_.renew_now(key);
      advance();
    });
  }
  const auto tolerates_miss = [&sent](const auto& one) {
    return one.second->waits_for_agent() || is_service_absent(sent.error());
  };
  if (is_missed && std::ranges::any_of(tickets, tolerates_miss)) return {};
  return sent;
}

// --- On the event loop ---------------------------------------------------------------------------

void Servings::add(Key key, const TicketPtr& ticket) {
  if (is_closed_) return;
  {
    const std::scoped_lock lock(held_mutex_);
    held_[key] = ticket;
  }
  schedule_.add(key, ticket->ttl());
  advance();
}

void Servings::remove(Key key, const TicketPtr& ticket) {
  {
    const std::scoped_lock lock(held_mutex_);
    held_.erase(key);
  }
  on_moved(key);
  if (schedule_.remove(key)) {
    leaving_[key] = ticket;
  } else {
    ticket->on_released();
  }
  advance();
}

void Servings::close() {
  is_closed_ = true;
  drop_stream();
  former_stream_.reset();
  requests_.reset();
  schedule_ = {};
  const std::scoped_lock lock(held_mutex_);
  held_.clear();
}

void Servings::advance() {
  using Action = ServingSchedule::Action;
  for (;;) {
    const Instant now = io::current_instant();
    const ServingSchedule::Step step = schedule_.take_step(now);
    if (step.action == Action::wait) {
      if (step.at != never) alarm_.ring_within(step.at - now);
      return;
    }
    if (step.action == Action::connect) {
      connect();
    } else if (step.action == Action::disconnect) {
      drop_stream();
    } else if (step.action == Action::report) {
      send_report(step.key);
    } else {
      send(step);
    }
  }
}

void Servings::connect() {
  using Use = http::ClientConnection::Use;
  if (!requests_) requests_ = std::make_unique<Channel>(agents_, Use::reserved);
  const auto on_end = [this, number = stream_number_](const std::optional<Refusal>& refusal) {
    if (number != stream_number_) return;
    refusal && refusal->is_unknown_path ? refuse_old_agent() : on_stream_end(refusal);
  };
  const auto on_event = [this, number = stream_number_](const http::StreamEvent& event) {
    if (number != stream_number_ || event.type != "serving") return;
    holder_ = api::answer_or_default<api::Holder>(event.data);
    if (!holder_.takes_reported) return refuse_old_agent();
    schedule_.on_connected();
    alarm_.ring_within({});
  };
  // Renewals find a dead stream. After a pause of this process, a timer would end a live one.
  const http::FollowTimeouts timeouts{.silence = std::chrono::hours(24)};
  stream_ = std::make_unique<Channel>(agents_, Use::once);
  stream_->follow(0,
                  {.method = std::string(api::open_serving.method),
                   .target = std::string(api::open_serving.pattern)},
                  timeouts, {.on_event = on_event, .on_end = on_end});
}

void Servings::refuse_old_agent() {
  agents_.versions().refuse(0, [this, number = stream_number_](Error error) {
    error.code = ErrorCode::not_allowed;  // no other agent can take the services
    if (number == stream_number_) on_stream_end(Refusal{std::move(error)});
  });
}

void Servings::drop_stream() {
  stream_.reset();
  ++stream_number_;
  holder_ = {};
  for (const auto& [key, ticket] : std::exchange(leaving_, {})) ticket->on_released();
}

/// The agent has disowned a stream that may still be open, as after a change of the token.
void Servings::replace_stream() {
  if (!former_stream_ && !held_.empty()) {
    former_stream_ = std::move(stream_);
    for (const auto& [key, ticket] : held_) unmoved_.insert(key);
  }
  on_stream_end(std::nullopt);
}

void Servings::on_moved(Key key) {
  unmoved_.erase(key);
  if (unmoved_.empty()) former_stream_.reset();
}

void Servings::on_stream_end(const std::optional<Refusal>& refusal) {
  if (refusal) {
    for (const auto& [key, ticket] : held_) ticket->on_error(refusal->error);
  }
  schedule_.on_disconnected(io::current_instant());
  alarm_.ring_within({});
  drop_stream();
}

void Servings::send(const ServingSchedule::Step& step) {
  const std::vector<std::string> path{holder_.holder, std::to_string(step.key)};
  const auto definition = [&] {
    return held_.at(step.key)->with_health(&ServedHealth::definition, io::current_instant());
  };
  auto request = step.action == ServingSchedule::Action::release
                     ? encode(api::release_service, {.path = path})
                     : encode(api::hold_service, {.path = path, .body = definition()});
  requests_->fetch(
      0, std::move(request), renewal_timeout, [this, step, holder = holder_.holder](Reply reply) {
        using Outcome = ServingSchedule::Outcome;
        schedule_.on_answer(reply ? Outcome::done : Outcome::failed, io::current_instant());
        alarm_.ring_within({});
        if (holder == holder_.holder) on_reply(step.key, step.action, reply);
      });
}

void Servings::send_report(Key key) {
  using Outcome = ServingSchedule::Outcome;
  const TicketPtr ticket = held_.at(key);
  const auto report = ticket->undelivered_report();
  if (!report) return schedule_.on_answer(Outcome::done, io::current_instant());
  const auto on_answer = [this, key, ticket, serial = report->serial](const Reply& reply) {
    const bool is_missed = !reply && is_report_worth_repeating(reply.error().error);
    schedule_.on_answer(is_missed ? Outcome::failed : Outcome::done, io::current_instant());
    alarm_.ring_within({});
    if (is_missed) return;
    ticket->with_health(&ServedHealth::on_delivered, serial);
    if (ticket->undelivered_report()) schedule_.add_report(key);
  };
  requests_->fetch(0, encode(api::report_service, {.path = {report->id}, .body = report->body}),
                   renewal_timeout, on_answer);
}

/// A release that fails is not repeated: its hold lapses, or ends with the stream.
void Servings::on_reply(Key key, ServingSchedule::Action action, const Reply& reply) {
  if (!reply && reply.error().status == 404) return replace_stream();
  if (action == ServingSchedule::Action::release) {
    if (const auto left = leaving_.extract(key)) left.mapped()->on_released();
  } else if (const auto held = held_.find(key); held != held_.end()) {
    if (reply || is_lasting_refusal(reply.error().error.code)) on_moved(key);
    if (!reply) return held->second->on_error(reply.error().error);
    held->second->on_held();
    if (held->second->undelivered_report()) schedule_.add_report(key);
  }
}

}  // namespace rollcall::client
