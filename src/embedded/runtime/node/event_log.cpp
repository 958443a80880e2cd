// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/event_log.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::runtime {
namespace {

/// Unpacked, because a reader may ask for all events at once.
std::size_t memory_of_event(const Event& event) {
  constexpr std::size_t allocator_bytes = 192;
  std::size_t bytes = sizeof(NewEvent) + allocator_bytes + event.message.size() +
                      event.member.name.size() + memory_of_tags(event.member.tags) +
                      event.member.checks.size() * 2 * sizeof(NamedCheck);
  for (const ServiceEvent& one : event.services) {
    bytes += sizeof one + one.id.size() + one.service.size() + one.note.size();
  }
  if (event.user) bytes += event.user->payload.size();
  if (event.view) bytes += event.view->members.size() * 2 * sizeof(std::string);
  return bytes;
}

}  // namespace

std::size_t memory_of_tags(const Tags& tags) {
  constexpr std::size_t node_bytes = 112;
  std::size_t bytes = 0;
  for (const auto& [key, value] : tags) bytes += node_bytes + key.size() + value.size();
  return bytes;
}

EventLog::EventLog(std::size_t kept_max, WallTime started)
    : kept_max_(kept_max),
      start_(static_cast<std::uint64_t>(std::max(started, WallTime()).time_since_epoch() /
                                        std::chrono::microseconds(1))) {}

void EventLog::append(std::vector<NewEvent> events) {
  if (events.empty()) return;
  keep(std::move(events));
  wakers_.call();
}

void EventLog::keep(std::vector<NewEvent> events) {
  const std::scoped_lock append_lock(append_mutex_);
  std::vector<std::shared_ptr<const Kept>> packed;
  packed.reserve(events.size());
  for (NewEvent& one : events) {
    const Event& event = one.event;
    if (event.view) last_view_ = std::make_shared<const PackedView>(*event.view, last_view_);
    Kept kept{{event, std::move(one.services), event.view ? last_view_ : nullptr},
              one.bytes + memory_of_event(event)};
    packed.push_back(std::make_shared<const Kept>(std::move(kept)));
  }
  const std::size_t bytes_max = std::max(bytes_min, kept_max_ * bytes_per_event);
  std::vector<std::shared_ptr<const Kept>> forgotten;  // freed after the lock
  const std::scoped_lock lock(mutex_);
  for (auto& one : packed) {
    ++newest_;
    bytes_ += one->bytes;
    events_.push_back(std::move(one));
    while (events_.size() > kept_max_ || (bytes_ > bytes_max && events_.size() > 1)) {
      bytes_ -= events_.front()->bytes;
      forgotten.push_back(std::move(events_.front()));
      events_.pop_front();
    }
  }
}

std::uint64_t EventLog::newest() const {
  const std::scoped_lock lock(mutex_);
  return newest_;
}

EventBatch EventLog::since(std::uint64_t since, std::size_t max) const {
  EventBatch batch;
  std::unique_lock lock(mutex_);
  if (since == 0) since = start_;
  if (since >= newest_ || events_.empty()) return batch;
  const std::uint64_t oldest = newest_ - events_.size() + 1;
  batch.gap = since + 1 < oldest;
  const std::uint64_t first = std::max(since + 1, oldest);
  const std::size_t count = std::min<std::size_t>(max, newest_ - first + 1);
  const auto begin = events_.begin() + static_cast<std::ptrdiff_t>(first - oldest);
  const std::vector kept(begin, begin + static_cast<std::ptrdiff_t>(count));
  lock.unlock();
  for (const auto& one : kept) batch.events.push_back(read(*one, first + batch.events.size()));
  return batch;
}

std::shared_ptr<const Event> EventLog::read(const Kept& kept, std::uint64_t index) const {
  std::weak_ptr<const Event>& in_use = in_use_.at(index % in_use_.size());
  std::unique_lock lock(mutex_);
  std::shared_ptr<const Event> shared = in_use.lock();
  lock.unlock();
  if (shared && shared->index == index) return shared;
  // Not make_shared, whose memory the weak pointer would keep.
  auto event = std::make_unique<Event>(kept.event.unpack());
  event->index = index;
  shared = std::move(event);
  lock.lock();
  in_use = shared;
  return shared;
}

}  // namespace rollcall::runtime
