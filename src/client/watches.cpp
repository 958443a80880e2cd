// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/watches.hpp"

#include <algorithm>
#include <utility>

#include "client/client.hpp"
#include "system/io/process/process_limits.hpp"

namespace rollcall::client {
namespace {

constexpr Duration watch_backoff_min = std::chrono::milliseconds(10);
constexpr Duration watch_backoff_max = std::chrono::milliseconds(500);
constexpr Duration refusal_backoff = std::chrono::seconds(2);
/// Of additions and of removals in one request.
constexpr std::size_t watch_changes_max = 150;
/// Of the names that a request adds. JSON can double them, and they still fit with all the rest.
constexpr std::size_t watch_names_bytes_max = std::size_t{12} << 10U;

std::string own_target(const api::Watch& watch) {
  Parameters query;
  if (watch.since) query.emplace_back("since", std::to_string(*watch.since));
  if (watch.type == api::WatchType::events) return target_of(api::follow_events.pattern, {}, query);
  if (watch.type == api::WatchType::shards) {
    return target_of(api::watch_shards.pattern, {&watch.name, 1}, query);
  }
  if (!watch.member.empty()) query.emplace_back("member", watch.member);
  const bool is_group = watch.type == api::WatchType::group;
  if (is_group) query.emplace_back("wait", "true");
  return target_of(is_group ? api::watch_group.pattern : api::watch_service.pattern,
                   {&watch.name, 1}, query);
}

std::optional<Error> error_in(const std::optional<Refusal>& refusal) {
  return refusal ? std::optional(refusal->error) : std::nullopt;
}

}  // namespace

Watches::Watches(Agents& agents)
    : agents_(agents),
      synchronise_alarm_(agents.loop(), [this] { synchronise(); }),
      pause_alarm_(agents.loop(), [this] { wake_paused(); }),
      refusal_alarm_(agents.loop(), [this] { retry_refused(1); }) {}

// --- Readers -------------------------------------------------------------------------------------

void Watches::add(const ReaderPtr& reader) {
  if (is_closed_) return;
  readers_[reader] = 0;
  reader->on_due();
}

void Watches::remove(const ReaderPtr& reader) {
  if (!readers_.contains(reader)) return;
  stop(reader);
  paused_.erase(reader);
  refused_.erase(reader);
  readers_.erase(reader);
}

void Watches::close() {
  is_closed_ = true;
  while (!readers_.empty()) remove(ReaderPtr(readers_.begin()->first));
}

void Watches::start(const ReaderPtr& reader, api::Watch watch) {
  if (!readers_.contains(reader)) return;
  move_to_current_agent();
  watch.key = readers_[reader] = ++last_key_;
  runs_[last_key_] = {reader, std::move(watch)};
  to_add_.insert(last_key_);
  synchronise_alarm_.ring_within({});
}

void Watches::stop(const ReaderPtr& reader) {
  const std::uint64_t key = std::exchange(readers_.at(reader), 0);
  if (runs_.erase(key) == 0) return;
  if (to_add_.erase(key) == 0 && stream_) to_remove_.push_back(key);
  if (runs_.empty()) can_share_ = true;  // the next stream may have more luck
  synchronise_alarm_.ring_within({});
}

void Watches::restart_later(const ReaderPtr& reader) {
  if (!readers_.contains(reader)) return;
  stop(reader);
  paused_.insert(reader);
  pause_alarm_.ring_within(std::max(backoff_, watch_backoff_min));
}

void Watches::wake_paused() {
  backoff_ = std::clamp(2 * backoff_, watch_backoff_min, watch_backoff_max);
  for (const ReaderPtr& reader : std::exchange(paused_, {})) reader->on_due();
}

void Watches::on_refused(std::uint64_t key, const Error& error) {
  const auto run = runs_.find(key);
  if (run == runs_.end()) return;
  const ReaderPtr reader = run->second.reader;
  to_add_.insert(key);  // so that the agent is not asked to remove it
  stop(reader);
  refused_.insert(reader);
  refusal_alarm_.ring_within(refusal_backoff);
  reader->on_error(error);
}

void Watches::retry_refused(std::size_t count) {
  for (; count > 0 && !refused_.empty(); --count) {
    restart_later(refused_.extract(refused_.begin()).value());
  }
  if (!refused_.empty()) refusal_alarm_.ring_within(refusal_backoff);
}

void Watches::move_to_current_agent() {
  if (std::exchange(agent_, agents_.current()) != agents_.current()) end_all_runs(std::nullopt);
}

// --- Runs ----------------------------------------------------------------------------------------

void Watches::on_open(std::uint64_t key) {
  const auto run = runs_.find(key);
  if (run == runs_.end() || std::exchange(run->second.is_open, true)) return;
  backoff_ = {};
  run->second.reader->on_open();
}

void Watches::on_event(std::uint64_t key, const http::StreamEvent& event) {
  if (event.type == "closed") {
    const auto closed = api::answer_or_default<api::StreamClosed>(event.data);
    const Error stale{ErrorCode::no_quorum, closed.message};
    if (closed.reason == to_text(stale.code)) return end_run(key, stale);
  }
  const auto run = runs_.find(key);
  if (run != runs_.end()) ReaderPtr(run->second.reader)->on_event(event);
}

void Watches::end_run(std::uint64_t key, const std::optional<Error>& error) {
  const auto run = runs_.find(key);
  if (run == runs_.end()) return;
  const ReaderPtr reader = run->second.reader;
  restart_later(reader);
  if (!error) return;
  if (error->code == ErrorCode::no_quorum) agents_.on_stale();
  reader->on_error(*error);
}

void Watches::end_all_runs(const std::optional<Error>& error) {
  close_stream();
  while (!runs_.empty()) end_run(runs_.begin()->first, error);
}

// --- Connections ---------------------------------------------------------------------------------

void Watches::synchronise() {
  if (runs_.empty()) return close_stream();
  if (!can_share_) {
    for (const std::uint64_t key : std::exchange(to_add_, {})) open_own_channel(key);
  } else if (!stream_) {
    open_stream();
  } else if (!stream_id_.empty() && !is_changing_ && to_add_.size() + to_remove_.size() > 0) {
    send_changes();
  }
}

void Watches::open_stream() {
  auto stream = std::make_unique<Channel>(agents_, http::ClientConnection::Use::once);
  stream->follow(agent_, std::string(api::open_watches.pattern),
                 std::bind_front(&Watches::on_stream_event, this),
                 std::bind_front(&Watches::on_stream_failure, this));
  stream_ = std::move(stream);
}

void Watches::close_stream() {
  stream_.reset();
  stream_id_.clear();
  ++stream_number_;
  to_remove_.clear();
  is_changing_ = false;
}

void Watches::check_agent(std::function<void()> then) {
  agents_.versions().check(agent_, [this, number = stream_number_,
                                    then = std::move(then)](const std::optional<Error>& too_old) {
    if (number == stream_number_) too_old ? end_all_runs(too_old) : then();
  });
}

void Watches::on_stream_event(const http::StreamEvent& event) {
  if (event.type == "stream") {
    return check_agent([this, id = api::answer_or_default<api::WatchStream>(event.data).id] {
      stream_id_ = id;
      synchronise();
    });
  }
  if (event.type == "stale") return agents_.on_stale();
  if (event.type != "watch") return on_event(marked_key_, event);
  const auto mark = api::answer_or_default<api::WatchMark>(event.data);
  marked_key_ = mark.key;
  if (!mark.ended) return on_open(mark.key);
  end_run(mark.key, mark.error ? std::optional(error_of(mark.status, *mark.error)) : std::nullopt);
}

void Watches::on_stream_failure(const std::optional<Refusal>& refusal) {
  if (!refusal || refusal->status != 404) {
    end_all_runs(error_in(refusal));
    can_share_ = true;
    return;
  }
  check_agent([this] {
    end_all_runs(std::nullopt);
    can_share_ = false;
  });
}

void Watches::send_changes() {
  Request<api::WatchChanges> request{.path = {stream_id_}};
  api::WatchChanges& changes = request.body;
  std::size_t bytes = 0;
  while (!to_add_.empty() && changes.add.size() < watch_changes_max &&
         bytes < watch_names_bytes_max) {
    changes.add.push_back(runs_.at(to_add_.extract(to_add_.begin()).value()).watch);
    bytes += changes.add.back().name.size();
  }
  for (; !to_remove_.empty() && changes.remove.size() < watch_changes_max; to_remove_.pop_back()) {
    changes.remove.push_back(to_remove_.back());
  }
  const auto on_reply = [this, id = stream_id_, added = changes.add,
                         removed = changes.remove](const Reply& reply) {
    if (id != stream_id_) return;
    is_changing_ = false;
    if (reply) {
      retry_refused((2 * added.size()) + removed.size());
      return synchronise();
    }
    // If there was only no room for the new watches, the others go on.
    if (reply.error().error.code != ErrorCode::overloaded) return on_stream_failure(reply.error());
    for (const api::Watch& watch : added) on_refused(watch.key, reply.error().error);
    // An agent that is short of time has not made the removals either.
    to_remove_.insert(to_remove_.end(), removed.begin(), removed.end());
    synchronise_alarm_.ring_within(watch_backoff_max);
  };
  agents_.fetch(agent_, encode(api::change_watches, request), request.timeout, on_reply);
  is_changing_ = true;
}

void Watches::open_own_channel(std::uint64_t key) {
  if (const auto shortage = io::descriptor_shortage()) return end_run(key, shortage);
  Run& run = runs_.at(key);
  run.own_channel = std::make_unique<Channel>(agents_, http::ClientConnection::Use::once);
  run.own_channel->follow(
      agent_, own_target(run.watch), std::bind_front(&Watches::on_event, this, key),
      [this, key](const std::optional<Refusal>& refusal) { end_run(key, error_in(refusal)); },
      [this, key] { on_open(key); });
}

}  // namespace rollcall::client
