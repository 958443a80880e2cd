// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>

#include "protocol/consensus/replica/leader_tracker.hpp"

namespace rollcall::consensus {

/// Linearizable reads. The leader has its core confirm them. Any other member asks the leader for
/// an index, and waits until it has delivered that much.
///
/// Source: Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.4.
class ReadIndex {
 public:
  ReadIndex(ReplicaContext& context, LocalLog& log, LeaderTracker& leader)
      : context_(context),
        log_(log),
        leader_(leader) {}

  void read(ReadToken token);
  void on_request(const std::string& from, const ReadFrame& frame);
  void on_reply(const std::string& from, const ReadReply& reply);
  void on_result(raft::ReadId id, std::optional<raft::Index> index);
  /// Fails the reads that this leader has not confirmed yet.
  void on_leader_lost(std::string_view leader);
  void tick();
  void check_invariants() const;
  [[nodiscard]] Instant next_deadline() const;
  /// When the oldest open read was sent to the leader; never if there is none.
  [[nodiscard]] Instant waiting_since() const {
    return due_.empty() ? never : due_.begin()->first - Timing::forward_timeout;
  }

 private:
  struct Forwarded {
    std::string leader;
    Instant timeout_at{};
    std::optional<raft::Index> index;  // set by the leader's confirmation
  };
  struct Reader {
    std::string member;  // empty: this one
    ReadToken token{};
  };

  [[nodiscard]] std::optional<LogRefusal> confirm(Reader reader);
  [[nodiscard]] Instant proof_due() const { return std::max(leader_.proof_due(), next_proof_); }
  void ask_for_proof();
  void succeed(ReadToken token);
  void fail(ReadToken token, LogRefusal why = LogRefusal::no_leader);
  ReadToken close(ReadToken token);

  ReplicaContext& context_;
  LocalLog& log_;
  LeaderTracker& leader_;
  std::map<ReadToken, Forwarded> forwarded_;               // at most raft::Config::reads_max
  std::set<std::pair<Instant, ReadToken>> due_;            // one for each of forwarded_
  std::set<std::pair<raft::Index, ReadToken>> confirmed_;  // those of forwarded_ with an index
  std::map<raft::ReadId, Reader> readers_;  // waiting for the core; empty unless this member leads
  std::uint64_t last_id_ = 0;
  std::map<ReadToken, Instant> proofs_;  // the reads for LeaderTracker, and when each began
  Instant next_proof_{};
};

}  // namespace rollcall::consensus
