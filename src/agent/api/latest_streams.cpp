// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/api/latest_streams.hpp"

#include <atomic>
#include <mutex>
#include <optional>
#include <utility>

#include "agent/api/sleepers.hpp"
#include "api/types/leases.hpp"
#include "api/types/shards.hpp"
#include "runtime/embedding/lease_service.hpp"
#include "runtime/embedding/shard_service.hpp"

namespace rollcall::agent {
namespace {

/// Passes the latest value from the agreement's thread to the server's.
template <class Value>
class Mailbox {
 public:
  explicit Mailbox(std::function<void()> wake) : wake_(std::move(wake)) {}

  void put(Value value) {
    const std::lock_guard lock(mutex_);
    value_ = std::move(value);
    if (wake_) wake_();
  }
  std::optional<Value> take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(value_, std::nullopt);
  }
  void close() {
    const std::lock_guard lock(mutex_);
    wake_ = nullptr;
  }

 private:
  std::mutex mutex_;
  std::optional<Value> value_;
  std::function<void()> wake_;
};

class PositionSource final : public SleepingSource {
 public:
  PositionSource(Groups& groups, const std::string& group, const std::string& id)
      : news_(
            runtime::follow_position(groups, group, id, [this](const auto& news) { put(news); })) {}

  http::StreamState fill(std::string& out, std::size_t) override {
    wait_in(sleepers_);
    if (const auto position = take()) {
      http::append_frame(out, {.event = "position", .data = api::to_json(*position)});
    }
    return http::StreamState::waiting;
  }

 private:
  void put(const lease::Backend::News& news) {
    const auto* const position = std::get_if<election::Position>(&news);
    const std::lock_guard lock(mutex_);
    latest_ = position == nullptr ? election::Position() : *position;
    sleepers_.wake_all();
  }
  std::optional<election::Position> take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(latest_, std::nullopt);
  }

  std::mutex mutex_;
  std::optional<election::Position> latest_;
  Sleepers sleepers_;
  Subscription news_;  // last: no call finds any of the above gone
};

/// Copies the map only when the reader has taken the last one.
class ShardMapSource final : public http::StreamSource {
 public:
  ShardMapSource(Groups& groups, std::string group, std::function<void()> wake)
      : groups_(groups),
        group_(std::move(group)),
        mailbox_(std::make_shared<MapBox>(wake)),
        news_(groups.on_change_of(group_, [this, wake = std::move(wake)](const auto&) {
          if (!has_changed_.exchange(true)) wake();
        })) {}
  ~ShardMapSource() override { mailbox_->close(); }

  http::StreamState fill(std::string& out, std::size_t) override {
    if (const auto map = mailbox_->take()) {
      is_reading_ = false;
      if (!*map) {
        http::append_closed(out, "failed", map->error().message);
        return http::StreamState::ended;
      }
      http::append_frame(out, {.event = "shards", .data = api::to_json(**map)});
      return http::StreamState::more;
    }
    if (is_reading_ || !has_changed_.exchange(false)) return http::StreamState::waiting;
    is_reading_ = true;
    runtime::ShardService(groups_, Groups::default_timeout)
        .map(group_, Consistency::local, runtime::ShardService::IfNone::empty_map,
             [mailbox = mailbox_](auto map) { mailbox->put(std::move(map)); });
    return http::StreamState::waiting;
  }

 private:
  using MapBox = Mailbox<std::expected<ShardMap, Error>>;

  Groups& groups_;
  std::string group_;
  std::shared_ptr<MapBox> mailbox_;
  std::atomic<bool> has_changed_ = true;
  bool is_reading_ = false;
  Subscription news_;  // last: no call finds any of the above gone
};

}  // namespace

std::unique_ptr<http::StreamSource> position_stream(Groups& groups, const std::string& group,
                                                    const std::string& id) {
  return std::make_unique<PositionSource>(groups, group, id);
}

std::unique_ptr<http::StreamSource> shard_map_stream(Groups& groups, const std::string& group,
                                                     std::function<void()> wake) {
  return std::make_unique<ShardMapSource>(groups, group, std::move(wake));
}

}  // namespace rollcall::agent
