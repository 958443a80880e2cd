// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/node/event_log.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::runtime {

namespace {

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

std::shared_ptr<const Event> readable(const std::shared_ptr<const NewEvent>& kept) {
  if (!kept->services) return {kept, &kept->event};
  auto event = std::make_shared<Event>(kept->event);
  kept->services->update(event->member.services);
  return event;
}

}  // namespace

std::size_t memory_of_tags(const Tags& tags) {
  constexpr std::size_t node_bytes = 112;
  std::size_t bytes = 0;
  for (const auto& [key, value] : tags) bytes += node_bytes + key.size() + value.size();
  return bytes;
}

void EventLog::append(std::vector<NewEvent> events) {
  if (events.empty()) return;
  keep(std::move(events));
  wakers_.call();
}

void EventLog::keep(std::vector<NewEvent> events) {
  const std::size_t bytes_max = std::max(bytes_min, kept_max_ * bytes_per_event);
  std::vector<std::shared_ptr<const NewEvent>> forgotten;  // freed after the lock
  const std::lock_guard lock(mutex_);
  for (NewEvent& one : events) {
    one.event.index = ++newest_;
    one.bytes += memory_of_event(one.event);
    bytes_ += one.bytes;
    events_.push_back(std::make_shared<const NewEvent>(std::move(one)));
    while (events_.size() > kept_max_ || (bytes_ > bytes_max && events_.size() > 1)) {
      bytes_ -= events_.front()->bytes;
      forgotten.push_back(std::move(events_.front()));
      events_.pop_front();
    }
  }
}

std::uint64_t EventLog::newest() const {
  const std::lock_guard lock(mutex_);
  return newest_;
}

EventBatch EventLog::since(std::uint64_t since, std::size_t max) const {
  EventBatch batch;
  std::unique_lock lock(mutex_);
  if (since >= newest_) return batch;
  const std::uint64_t oldest = newest_ - events_.size() + 1;
  batch.gap = since + 1 < oldest;
  const std::uint64_t first = std::max(since + 1, oldest);
  const std::size_t count = std::min<std::size_t>(max, newest_ - first + 1);
  const auto begin = events_.begin() + static_cast<std::ptrdiff_t>(first - oldest);
  const std::vector kept(begin, begin + static_cast<std::ptrdiff_t>(count));
  lock.unlock();
  for (const auto& one : kept) batch.events.push_back(readable(one));
  return batch;
}

}  // namespace rollcall::runtime
