// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "base/wall_time.hpp"
#include "embedded/runtime/node/packed_event.hpp"
#include "rollcall/agent.hpp"
#include "rollcall/event.hpp"
#include "system/io/process/callback_slot.hpp"

namespace rollcall::runtime {

/// An event whose member gets its services only when it is read.
struct NewEvent {
  Event event = {};
  std::shared_ptr<const ServiceVersion> services = {};
  /// The memory that it keeps alive beside its own.
  std::size_t bytes = 0;
};

/// An estimate, with the nodes of the map.
std::size_t memory_of_tags(const Tags& tags);

/// The newest events of one member, numbered, for readers that come and go.
///
/// Order:   indexes count on without a gap from the start time in microseconds, so those of an
///          earlier process are lower. They stay below 2^53 until the year 2255.
/// Limits:  the kept_max newest events, in bytes_per_event each on average or bytes_min in
///          all; older ones are forgotten.
/// Threads: any; no reader waits longer than it takes to copy pointers. Wakers run on the thread
///          that appends.
class EventLog {
 public:
  static constexpr std::size_t bytes_per_event = 1536;
  static constexpr std::size_t bytes_min = std::size_t{6} << 20U;

  EventLog(std::size_t kept_max, WallTime started);

  /// Numbers and keeps the events, then wakes.
  void append(std::vector<NewEvent> events);

  /// For readers who wait for something that is no event.
  void wake() { wakers_.call(); }

  /// The index before that of the first event.
  [[nodiscard]] std::uint64_t start() const { return start_; }
  /// start() before the first event.
  [[nodiscard]] std::uint64_t newest() const;
  /// Events with an index above since, at most max; gap tells that some were forgotten. 0 stands
  /// for start().
  [[nodiscard]] EventBatch since(std::uint64_t since, std::size_t max) const;

  /// Calls back after each append() for as long as the subscription lives.
  [[nodiscard]] Subscription on_append(std::function<void()> wake) {
    return wakers_.subscribe(std::move(wake));
  }

 private:
  struct Kept {
    PackedEvent event;
    std::size_t bytes = 0;
  };

  [[nodiscard]] std::shared_ptr<const Event> read(const Kept& kept, std::uint64_t index) const;
  void keep(std::vector<NewEvent> events);

  std::size_t kept_max_;
  std::uint64_t start_;
  std::mutex append_mutex_;  // guards last_view_, and is taken before mutex_
  std::shared_ptr<const PackedView> last_view_;
  mutable std::mutex mutex_;
  std::uint64_t newest_ = start_;
  std::deque<std::shared_ptr<const Kept>> events_;
  /// By index modulo the size. Readers share an unpacked event while one of them holds it.
  mutable std::array<std::weak_ptr<const Event>, 64> in_use_;
  std::size_t bytes_ = 0;
  io::Subscribers<> wakers_;
};

}  // namespace rollcall::runtime
