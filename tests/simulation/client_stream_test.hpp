// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <list>
#include <memory>

#include "client_link_test.hpp"
#include "protocol/member/log/stale_guard.hpp"
#include "system/http/client.hpp"

namespace rollcall::sim::agreement {

/// The one stream that carries all watches of a client. The shipped code decides what it carries,
/// when the agent ends it, and where it goes next. It reconnects without a backoff.
class ClientStream {
 public:
  using OnNews = std::function<void(const election::Position&)>;

  ClientStream(ClientLink& link, std::uint64_t seed) : link_(link), prng_(seed) {}

  Subscription follow(registry::MemberName name, OnNews on_news) {
    const auto reader = std::make_shared<Reader>(Reader{std::move(name), std::move(on_news)});
    readers_.push_back(reader);
    has_new_reader_ = true;
    return Subscription(reader);
  }
  /// As a router does. Such a watch reconnects with a linearizable read.
  void watch_groups() { is_router_ = true; }
  /// The program has seen all changes up to this index of the log.
  [[nodiscard]] std::uint64_t index() const { return index_; }
  /// The program has been told that its watches are out of date.
  [[nodiscard]] bool has_error() const { return has_error_; }

  void step() {
    if (readers_.empty() && !is_router_) return connection_.reset();
    const bool has_moved = connection_ && connection_->place != link_.choice.current();
    if (std::exchange(link_.has_worked, false) && has_moved) connection_.reset();
    if (!connection_)
      connection_ = Connection{link_.choice.current(), world().run(link_.agent()), now()};
    const std::size_t agent = connection_->run.member;
    const auto refusal = link_.refusal_by(agent);
    if (refusal == ErrorCode::unreachable) link_.fail(connection_->place, *refusal);
    if (refusal || link_.faults.stream == ClientFaults::Stream::refused ||
        world().run(agent) != connection_->run) {
      return fail();
    }
    if (link_.is_dark(agent) || world().is_paused(agent)) return bear_silence();
    connection_->heard_at = now();
    if (link_.faults.stream != ClientFaults::Stream::silent) serve(*world().log(agent));
  }

 private:
  /// How often an agent asks a silent stream whether it has ended.
  static constexpr Duration poll_interval = 500ms;

  enum class Phase : std::uint8_t { connected, confirming, refused, open };
  struct Connection {
    std::size_t place = 0;
    Run run;
    Instant heard_at;
    Instant poll_at = {};
    std::shared_ptr<Phase> phase = std::make_shared<Phase>();
    bool has_delivered = false;
  };
  struct Reader {
    registry::MemberName name;
    OnNews on_news;
    std::optional<lease_server::PositionFilter> filter = {};
  };

  [[nodiscard]] WholeCluster& world() const { return link_.world; }
  [[nodiscard]] Instant now() const { return world().now(); }

  void bear_silence() {
    if (now() < connection_->heard_at + http::watch_timeouts.quick_silence) return;
    link_.fail(connection_->place, ErrorCode::unreachable);
    fail();
  }

  void fail() {
    connection_.reset();
    if (std::exchange(has_error_, true)) return;
    for (const auto& weak : readers_) {
      if (const auto reader = weak.lock()) reader->on_news(election::Position());
    }
  }

  void serve(LogProcess& log) {
    Phase& phase = *connection_->phase;
    bool is_stale = false;
    if (connection_->poll_at <= now()) {
      connection_->poll_at = now() + poll_interval;
      attend(log);
      is_stale = member::is_too_stale_to_stream(log.stale_for());
    }
    if (is_stale) link_.choice.on_stale(now());
    if (phase == Phase::connected) {
      link_.choice.on_answer(connection_->place);
      phase = is_stale || is_router_ ? Phase::confirming : Phase::open;
      if (phase == Phase::confirming) {
        return log.read(Groups::default_timeout, [shared = connection_->phase](const auto& read) {
          *shared = read ? Phase::open : Phase::refused;
        });
      }
    }
    if (phase == Phase::refused || (phase == Phase::open && is_stale)) return fail();
    if (phase == Phase::open) deliver(log);
  }

  void attend(LogProcess& log) const {
    if (is_router_) return log.attend();
    for (const auto& weak : readers_) {
      if (const auto reader = weak.lock()) log.attend(consensus::topic_of(reader->name.group));
    }
  }

  void deliver(const LogProcess& log) {
    has_error_ = false;
    const bool is_first = !std::exchange(connection_->has_delivered, true);
    const bool has_changed =
        std::exchange(index_, log.registry().index()) != log.registry().index();
    if (!std::exchange(has_new_reader_, false) && !is_first && !has_changed) return;
    readers_.remove_if([](const auto& weak) { return weak.expired(); });
    for (const auto& weak : readers_) {
      const auto reader = weak.lock();
      if (is_first || !reader->filter) reader->filter.emplace(reader->name);
      const auto position = reader->filter->next(readable_copy(log));
      if (position && !is_lost()) reader->on_news(*position);
    }
  }

  bool is_lost() { return link_.faults.stream == ClientFaults::Stream::lossy && prng_.chance(0.5); }

  ClientLink& link_;
  Prng prng_;
  std::list<std::weak_ptr<Reader>> readers_;
  std::optional<Connection> connection_;
  std::uint64_t index_ = 0;
  bool is_router_ = false;
  bool has_new_reader_ = false;
  bool has_error_ = false;
};

}  // namespace rollcall::sim::agreement
