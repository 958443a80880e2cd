// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "daemon/agent/handlers/handler_order.hpp"
#include "daemon/agent/handlers/serf_format.hpp"

namespace rollcall::agent {

/// Reads the agent's events, and deals them out to chains of handlers as HandlerOrder allows.
///
/// Limits:  waiting events stay in the agent's event log. A chain that falls further behind loses
/// some, and is told so. Threads: any.
class HandlerFeed {
 public:
  using ChainId = HandlerOrder::ChainId;
  struct Batch {
    std::shared_ptr<const HandlerChain> chain;
    std::vector<std::shared_ptr<const Event>> events = {};
    bool has_lost_events = false;
  };

  HandlerFeed(const AgentPort& agent, std::size_t events_kept)
      : agent_(agent),
        order_(events_kept) {}

  /// The chain gets the events that have not been read yet. `resume` is called when it should
  /// take() again, and must return at once.
  ChainId add(HandlerChain chain, std::function<void()> resume);
  /// The new chain gets the waiting events.
  void replace(ChainId id, HandlerChain chain);
  void remove(ChainId id);
  /// Reads all events so far, so that a chain that is added next does not get them.
  void catch_up();

  Batch take(ChainId id);
  /// Must follow a take() that has returned events, or lost some.
  void finish(ChainId id);

 private:
  struct Reader {
    std::shared_ptr<const HandlerChain> chain;
    std::function<void()> resume;
    bool has_lost_events = false;
  };

  void read_new_events();
  void resume_held_back() const;

  const AgentPort& agent_;
  std::mutex mutex_;  // guards all below
  HandlerOrder order_;
  SerfUpdateFilter serf_filter_;
  std::map<ChainId, Reader> readers_;
  std::uint64_t last_id_ = 0;
  std::uint64_t last_index_ = 0;
};

}  // namespace rollcall::agent
