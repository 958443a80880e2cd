// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <map>
#include <set>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/gossip.hpp"

namespace rollcall::gossip {

/// When many members join through this one, it collects the routine changes of the whole cluster
/// and serves them in batches. Each member then gets a change once, where gossip sends it nine
/// times or more.
///
/// Limits: members_max members, for time_max at a time.
/// Source: PROTOCOL.md, "Batches".
class BatchServer {
 public:
  /// Above the 16 saved peers that a member asks, or each would serve when all restart.
  static constexpr std::size_t joins_min = 20;
  /// A longer gap between two joins ends a burst.
  static constexpr Duration join_gap_max = std::chrono::milliseconds(500);
  static constexpr std::size_t members_max = 1500;
  static constexpr Duration time_max = std::chrono::minutes(3);
  static constexpr Duration interval_min = std::chrono::milliseconds(250);
  static constexpr Duration interval_max = std::chrono::seconds(2);

  /// Requests wait for a pause in the changes, but no longer than this.
  static constexpr Duration hold_max = std::chrono::seconds(5);

  /// Batches that their readers have not confirmed yet. More would only fill queues, in front of
  /// the pings.
  static constexpr std::size_t window = 8;
  static constexpr Duration confirmation_time = std::chrono::milliseconds(500);

  BatchServer(Context& context, Gossip& gossip) : context_(context), gossip_(gossip) {}

  /// An unknown life is about to be welcomed.
  void on_newcomer(Slot slot);
  /// Whether that member has joined since the last batch. Welcomes leave it to the next.
  [[nodiscard]] bool is_pending(Slot slot) const { return pending_.contains(slot); }
  /// Returns wire::JoinReply::batch_ms.
  std::uint16_t on_welcome(StreamId id, const LifeId& life);
  /// Call it after the request's contents were learned. The answer may come later.
  void on_request(StreamId id, const LifeId& life);
  void on_stream_closed(StreamId id) { readers_.erase(id); }
  void stop();

  [[nodiscard]] bool is_serving() const { return next_tick_ != never; }
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const {
    return std::min(next_tick_, std::max(next_answer(), context_.now));
  }

 private:
  struct Reader {
    LifeId life;
    ChangeJournal::Cursor cursor = {};
    bool is_new = true;
  };

  [[nodiscard]] bool can_serve_all() const;
  [[nodiscard]] bool is_over() const;
  std::uint16_t update_interval();
  void offer();
  [[nodiscard]] Instant next_answer() const;
  void answer_some();

  Context& context_;
  Gossip& gossip_;
  std::size_t joins_ = 0;  // of this burst
  Instant last_join_{};
  Instant began_{};
  Instant last_first_batch_{};
  Instant next_tick_ = never;
  std::map<StreamId, Reader> readers_;
  std::map<Slot, Instant> next_offers_;
  std::deque<std::pair<StreamId, Instant>> held_;  // requests, and since when
  std::deque<std::pair<StreamId, Instant>> unconfirmed_;
  std::set<Slot> pending_;
  std::uint64_t before_pending_ = 0;  // the journal's number
};

}  // namespace rollcall::gossip
