// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "rollcall/event.hpp"

namespace rollcall::agent {

/// Decides which of its waiting events a chain of handlers may take now.
///
/// Order:   a member event waits until the other chains have finished that member's earlier events.
///          Those of the same type do not hold it back, so that a burst of updates is still one
///          call. Other events never wait, and overtake those that do.
/// Limits:  waiting_max events for each chain; at most batch_max in a call.
class HandlerOrder {
 public:
  enum class ChainId : std::uint64_t {};
  static constexpr std::size_t batch_max = 4096;

  explicit HandlerOrder(std::size_t waiting_max) : waiting_max_(waiting_max) {}

  /// Events must come in order. Returns false if the chain's oldest one was dropped to make room.
  bool add(ChainId chain, const Event& event);
  /// The indexes of the events for the chain's next call. They hold others back until finish().
  std::vector<std::uint64_t> take(ChainId chain);
  void finish(ChainId chain) { queues_[chain].running.clear(); }
  void remove(ChainId chain) { queues_.erase(chain); }
  /// The chains whose last take() has left events waiting.
  [[nodiscard]] std::vector<ChainId> held_back() const;

 private:
  struct Entry {
    std::uint64_t index = 0;
    EventType type{};
    std::string member;  // empty unless it is a member event
  };
  struct Queue {
    std::deque<Entry> waiting;
    std::vector<Entry> running;
    bool is_held_back = false;
  };
  /// The lowest index, by member and type.
  using Earliest = std::map<std::string, std::map<EventType, std::uint64_t>>;

  [[nodiscard]] Earliest unfinished_by_others(ChainId chain) const;

  std::size_t waiting_max_;
  std::map<ChainId, Queue> queues_;
};

}  // namespace rollcall::agent
