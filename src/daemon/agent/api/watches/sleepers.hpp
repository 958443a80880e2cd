// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "system/http/event_stream.hpp"

namespace rollcall::agent {

/// The streams that wait for one feed. Each is woken once, and then not before it has read again,
/// so a burst of changes costs the agreement's thread nothing for each watcher.
///
/// Threads: any.
class Sleepers {
 public:
  /// A stream owns one, and sets `wake` before it is first added.
  struct Sleeper {
    http::Wake wake = [] {};
    bool is_listed = false;
  };

  /// Call this before reading the feed, so that no news is missed.
  void add(const std::shared_ptr<Sleeper>& sleeper) {
    const std::lock_guard lock(mutex_);
    if (std::exchange(sleeper->is_listed, true)) return;
    listed_.push_back(sleeper);
    if (listed_.size() <= 2 * swept_size_) return;
    std::erase_if(listed_, [](const auto& one) { return one.expired(); });
    swept_size_ = listed_.size();
  }

  void wake_all() {
    const std::lock_guard lock(mutex_);
    for (const auto& weak : listed_) {
      const auto sleeper = weak.lock();
      if (!sleeper) continue;
      sleeper->is_listed = false;
      sleeper->wake();
    }
    listed_.clear();
  }

 private:
  std::mutex mutex_;
  std::vector<std::weak_ptr<Sleeper>> listed_;
  std::size_t swept_size_ = 0;
};

/// A stream that its feed wakes.
class SleepingSource : public http::StreamSource {
 public:
  bool wake_with(const http::Wake& wake) final {
    sleeper_->wake = wake;
    return true;
  }

 protected:
  void wait_in(Sleepers& sleepers) { sleepers.add(sleeper_); }

 private:
  std::shared_ptr<Sleepers::Sleeper> sleeper_ = std::make_shared<Sleepers::Sleeper>();
};

}  // namespace rollcall::agent
