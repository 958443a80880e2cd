// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/watches/position_stream.hpp"

#include <mutex>
#include <optional>
#include <utility>

#include "client/api/stream_events.hpp"
#include "client/api/types/leases.hpp"
#include "daemon/agent/api/watches/sleepers.hpp"
#include "embedded/lease_server/position.hpp"

namespace rollcall::agent {

/// Positions arrive on the agreement's thread.
class PositionStreams::Feed {
 public:
  [[nodiscard]] Sleepers& sleepers() { return sleepers_; }

  /// A new watcher needs the present view and leader, which are not news to the others.
  void read_again(runtime::MemberGroups& groups, const std::string& group, const std::string& id) {
    std::unique_lock lock(mutex_);
    if (std::exchange(is_reading_, true)) return;
    lock.unlock();
    news_ = groups.on_position(group, id, [this](const auto& news) { put(news); });
  }

  /// Appends the latest position unless the watcher has it, and updates its version.
  void append_news(std::string& out, std::uint64_t& version) {
    std::unique_lock lock(mutex_);
    if (version == version_ || (version == 0 && is_reading_)) return;
    version = version_;
    const bool is_new = std::exchange(encoded_, latest_) != latest_;
    lock.unlock();
    if (is_new) json_ = api::to_json(*encoded_);
    http::append_frame(out, {.event = api::position_event.name, .data = json_});
  }

 private:
  using Shared = std::shared_ptr<const election::Position>;

  void put(const election::Position& news) {
    Shared position = std::make_shared<election::Position>(news);
    const std::scoped_lock lock(mutex_);
    if (!std::exchange(is_reading_, false) || !latest_ ||
        lease_server::is_news(*latest_, *position)) {
      ++version_;
    }
    latest_ = std::move(position);
    sleepers_.wake_all();
  }

  std::mutex mutex_;
  Shared latest_;
  std::uint64_t version_ = 0;
  bool is_reading_ = false;
  Shared encoded_;  // what json_ shows
  std::string json_;
  Sleepers sleepers_;
  Subscription news_;  // last: no call finds any of the above gone
};

class PositionStreams::Source final : public SleepingSource {
 public:
  explicit Source(std::shared_ptr<Feed> feed) : feed_(std::move(feed)) {}

  http::StreamState fill(std::string& out, std::size_t) override {
    wait_in(feed_->sleepers());
    feed_->append_news(out, version_);
    return http::StreamState::waiting;
  }

 private:
  std::shared_ptr<Feed> feed_;
  std::uint64_t version_ = 0;
};

PositionStreams::Open PositionStreams::prepare(runtime::MemberGroups& groups,
                                               const std::string& group, const std::string& id) {
  const std::string key = group + ' ' + id;
  std::shared_ptr<Feed> feed = feeds_.find(key);
  if (!feed) feeds_.set(key, feed = std::make_shared<Feed>());
  feed->read_again(groups, group, id);
  return [feed] { return std::make_unique<Source>(feed); };
}

}  // namespace rollcall::agent
