// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/handlers/handler_feed.hpp"

#include <utility>

namespace rollcall::agent {

HandlerFeed::ChainId HandlerFeed::add(HandlerChain chain, std::function<void()> resume) {
  const std::lock_guard lock(mutex_);
  const ChainId id{++last_id_};
  readers_[id] = {std::make_shared<const HandlerChain>(std::move(chain)), std::move(resume)};
  return id;
}

void HandlerFeed::replace(ChainId id, HandlerChain chain) {
  const std::lock_guard lock(mutex_);
  readers_.at(id).chain = std::make_shared<const HandlerChain>(std::move(chain));
}

void HandlerFeed::remove(ChainId id) {
  const std::lock_guard lock(mutex_);
  readers_.erase(id);
  order_.remove(id);
  resume_held_back();
}

void HandlerFeed::catch_up() {
  const std::lock_guard lock(mutex_);
  read_new_events();
}

HandlerFeed::Batch HandlerFeed::take(ChainId id) {
  const std::lock_guard lock(mutex_);
  read_new_events();
  Reader& reader = readers_.at(id);
  Batch batch{.chain = reader.chain,
              .has_lost_events = std::exchange(reader.has_lost_events, false)};
  for (const std::uint64_t index : order_.take(id)) {
    const EventBatch kept = agent_.events_since(index - 1, 1);
    if (!kept.events.empty() && kept.events.front()->index == index) {
      batch.events.push_back(kept.events.front());
    } else {
      batch.has_lost_events = true;
    }
  }
  return batch;
}

void HandlerFeed::finish(ChainId id) {
  const std::lock_guard lock(mutex_);
  order_.finish(id);
  resume_held_back();
}

void HandlerFeed::read_new_events() {
  EventBatch batch;
  do {
    batch = agent_.events_since(last_index_, HandlerOrder::batch_max);
    for (auto& [id, reader] : readers_) reader.has_lost_events |= batch.gap;
    for (const auto& event : batch.events) {
      last_index_ = event->index;
      const bool is_for_serf = serf_filter_.passes(*event);
      for (auto& [id, reader] : readers_) {
        if (reader.chain->format == HandlerFormat::serf && !is_for_serf) continue;
        if (reader.chain->wants(*event) && !order_.add(id, *event)) reader.has_lost_events = true;
      }
    }
  } while (batch.events.size() == HandlerOrder::batch_max);
}

void HandlerFeed::resume_held_back() const {
  for (const ChainId id : order_.held_back()) readers_.at(id).resume();
}

}  // namespace rollcall::agent
