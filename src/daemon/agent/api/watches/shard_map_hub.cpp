// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/watches/shard_map_hub.hpp"

#include <atomic>
#include <deque>
#include <mutex>
#include <stdexcept>

#include "base/free_memory.hpp"
#include "client/api/stream_events.hpp"
#include "client/api/types/shards.hpp"
#include "daemon/agent/api/watches/sleepers.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::agent {

struct ShardMapHub::Frame {
  /// It has at least this many of the changes that its feed has counted.
  std::uint64_t changes = 0;
  Instant asked_at{};
  std::string text = {};  // empty once it has been dropped
  bool is_error = false;
};

class ShardMapHub::Outdated {
 public:
  void add(const std::shared_ptr<Frame>& frame) {
    frames_.push_front(frame);
    std::size_t bytes = 0;
    for (const auto& weak : frames_) {
      const auto one = weak.lock();
      if (!one) continue;
      if (bytes >= outdated_bytes_max) free_memory(one->text);
      bytes += one->text.capacity();
    }
    std::erase_if(frames_, [](const auto& one) { return one.expired(); });
  }

 private:
  std::deque<std::weak_ptr<Frame>> frames_;  // the newest first
};

/// The latest map of one group. Changes and copies arrive on the agreement's thread.
class ShardMapHub::Feed : public std::enable_shared_from_this<Feed> {
 public:
  Feed(runtime::MemberGroups& groups, std::string group, std::shared_ptr<Outdated> outdated)
      : groups_(groups),
        group_(std::move(group)),
        outdated_(std::move(outdated)),
        news_(groups.on_change_of(group_, [this](const auto&) {
          ++changes_;
          sleepers_.wake_all();
        })) {}

  [[nodiscard]] std::uint64_t changes() const { return changes_; }
  [[nodiscard]] Sleepers& sleepers() { return sleepers_; }

  /// A map that has this many changes and is no older. If it is null, the sleepers are woken later.
  std::shared_ptr<const Frame> frame_with(std::uint64_t changes, Instant since) {
    encode_copy();
    if (latest_ && latest_->changes >= changes && latest_->asked_at >= since) return latest_;
    if (changes_ >= changes && !next_) ask_for_copy();
    return nullptr;
  }

 private:
  void ask_for_copy() {
    next_ = std::make_shared<Frame>(Frame{changes_, io::current_instant()});
    const auto put = [self = shared_from_this()](std::expected<ShardMap, Error> map) {
      const std::scoped_lock lock(self->mutex_);
      self->copy_ = std::move(map);
      self->sleepers_.wake_all();
    };
    runtime::ShardService(groups_, Groups::default_timeout)
        .map(group_, Consistency::local, runtime::ShardService::IfNone::empty_map, put);
  }

  void encode_copy() {
    std::unique_lock lock(mutex_);
    const auto map = std::exchange(copy_, std::nullopt);
    lock.unlock();
    if (!map) return;
    const std::shared_ptr<Frame> frame = std::exchange(next_, nullptr);
    frame->is_error = !*map;
    if (frame->is_error) {
      http::append_closed(frame->text, "failed", map->error().message);
    } else {
      http::append_frame(frame->text,
                         {.event = api::shards_event.name, .data = api::to_json(**map)});
    }
    frame->text.shrink_to_fit();
    if (latest_.use_count() > 1) outdated_->add(latest_);
    latest_ = frame;
  }

  runtime::MemberGroups& groups_;
  std::string group_;
  std::shared_ptr<Outdated> outdated_;
  std::shared_ptr<Frame> latest_;
  std::shared_ptr<Frame> next_;  // while its copy is under way
  std::atomic<std::uint64_t> changes_ = 0;
  Sleepers sleepers_;
  std::mutex mutex_;
  std::optional<std::expected<ShardMap, Error>> copy_;
  Subscription news_;  // last: no call finds any of the above gone
};

class ShardMapHub::Source final : public SleepingSource {
 public:
  explicit Source(std::shared_ptr<Feed> feed) : feed_(std::move(feed)) {}

  http::StreamState fill(std::string& out, std::size_t bytes) override {
    if (!frame_ && !begin_frame()) return http::StreamState::waiting;
    if (frame_->text.empty()) throw std::runtime_error("the reader fell behind");
    out.append(frame_->text, sent_, bytes);
    sent_ += bytes;
    if (sent_ < frame_->text.size()) return http::StreamState::within_frame;
    wanted_changes_ = std::max(frame_->changes + 1, feed_->changes());
    return std::exchange(frame_, nullptr)->is_error ? http::StreamState::ended
                                                    : http::StreamState::more;
  }

 private:
  /// A map also says for how long workers have been stuck, which changes without a new view.
  static constexpr Duration first_age_max = std::chrono::milliseconds(100);

  bool begin_frame() {
    wait_in(feed_->sleepers());
    frame_ = feed_->frame_with(wanted_changes_, opened_at_ - first_age_max);
    sent_ = 0;
    return frame_ != nullptr;
  }

  std::shared_ptr<Feed> feed_;
  std::uint64_t wanted_changes_ = feed_->changes();
  Instant opened_at_ = io::current_instant();
  std::shared_ptr<const Frame> frame_;  // while it is being sent
  std::size_t sent_ = 0;
};

ShardMapHub::ShardMapHub() : outdated_(std::make_shared<Outdated>()) {}

ShardMapHub::Open ShardMapHub::prepare(runtime::MemberGroups& groups, const std::string& group) {
  std::shared_ptr<Feed> feed = feeds_.find(group);
  if (!feed) feeds_.set(group, feed = std::make_shared<Feed>(groups, group, outdated_));
  return [feed] { return std::make_unique<Source>(feed); };
}

}  // namespace rollcall::agent
