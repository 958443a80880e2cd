// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>

#include "base/time.hpp"
#include "protocol/consensus/raft/messages.hpp"
#include "protocol/consensus/raft/types.hpp"

namespace rollcall::consensus::raft {

/// What a leader knows of one peer.
struct Progress {
  enum class Mode : std::uint8_t {
    probe,      // looking for where the logs part: one append at a time
    replicate,  // appends are sent ahead of the answers, up to the window
    snapshot    // it lacks what the log no longer has: pieces of the snapshot, one at a time
  };

  Mode mode = Mode::probe;
  Index match{};                // stored there, as in the leader's log
  Index next{};                 // to send next; above match
  Index commit_sent{};          // the commit index it was told
  bool waiting = false;         // probe, snapshot: what was sent is not answered yet
  std::deque<Index> in_flight;  // replicate: the last entry of each append not answered yet
  Instant heard{};
  std::uint64_t round = 0;  // the last one it echoed
  /// Since when it has refused what it had confirmed, and accepted nothing.
  std::optional<Instant> refuses_since;
  std::uint64_t setbacks = 0;          // as in PeerStatus
  std::optional<Instant> stuck_since;  // as in PeerStatus; set by a heartbeat

  /// Since when the leader has waited for `match` to advance; nothing if the peer has all entries.
  std::optional<Instant> awaited_since;
  Duration last_wait{};  // before `match` last advanced

  SnapshotMeta sending;
  std::uint64_t offset = 0;
  Instant chunk_sent{};

  void begin_probe(Index from) {
    mode = Mode::probe;
    next = from;
    waiting = false;
    in_flight.clear();
  }
  void begin_replicate() {
    mode = Mode::replicate;
    next = raft::next(match);
    waiting = false;
    in_flight.clear();
  }
  void begin_snapshot(const SnapshotMeta& meta) {
    mode = Mode::snapshot;
    sending = meta;
    offset = 0;
    waiting = false;
    in_flight.clear();
  }
  /// How long the peer takes to store entries and to say so.
  [[nodiscard]] Duration store_time(Instant now) const {
    return std::max(last_wait, now - awaited_since.value_or(now));
  }
  /// Everything up to index is there.
  void matched(Index index, Instant now) {
    if (index <= match) return;
    match = index;
    stuck_since.reset();
    last_wait = now - awaited_since.value_or(now);
    awaited_since.reset();
    if (next <= match) next = raft::next(match);
    while (!in_flight.empty() && in_flight.front() <= match) in_flight.pop_front();
  }
};

}  // namespace rollcall::consensus::raft
