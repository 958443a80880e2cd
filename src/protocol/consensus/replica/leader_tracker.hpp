// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/consensus/replica/local_log.hpp"

namespace rollcall::consensus {

/// Knows who leads the log and how stale this member's state is, from the Raft core if that has a
/// leader, and otherwise from the replies to fetches.
class LeaderTracker {
 public:
  /// What voters said in their latest replies.
  struct Hint {
    raft::Term term{};
    std::string leader;
    std::vector<std::string> voters;
    std::uint8_t voters_wanted = 0;
    bool is_first_hand = false;  // the voter was up to date
    bool is_all_clear = false;
    Instant expires{};  // of the term and the leader; the voters remain the best guess after it
  };

  LeaderTracker(ReplicaContext& context, const LocalLog& log)
      : context_(context),
        log_(log),
        start_(context.now) {}

  void tick();
  /// `sent_at` is when the reply is taken to have been sent.
  void on_fetch_reply(FetchReply& reply, Instant sent_at);
  /// When the leader's frames are not enough, and a read must prove that this member is up to date.
  [[nodiscard]] Instant proof_due() const;
  void on_proof(Instant asked_at);
  [[nodiscard]] bool has_doubts() const { return doubts_since_.has_value(); }
  /// The member has put writes off and cannot get them, so it is stale until a voter says
  /// otherwise.
  void on_catch_up_failed() { lacks_writes_ = true; }
  void expire_hint() { hint_.expires = {}; }
  /// Nothing if published() is still true.
  [[nodiscard]] std::optional<Leadership> change() const;
  void publish(Leadership leadership);

  /// Empty if none is known, or if the log is ending.
  [[nodiscard]] std::string_view name() const;
  [[nodiscard]] raft::Term term() const;
  [[nodiscard]] const Hint& hint() const { return hint_; }
  [[nodiscard]] bool has_hint() const { return context_.now < hint_.expires; }
  [[nodiscard]] const Leadership& published() const { return published_; }
  [[nodiscard]] std::optional<Instant> core_leaderless_since() const { return core_lost_at_; }
  [[nodiscard]] std::optional<Instant> leaderless_since() const { return published_lost_at_; }
  [[nodiscard]] bool has_caught_up() const { return fresh_at_.has_value(); }
  /// Whether the leader finds all wanted voters at work, by a frame that is recent.
  [[nodiscard]] bool has_all_clear(Instant now) const;
  /// As LogStatus::stale_for.
  [[nodiscard]] Duration stale_for(Instant now) const;

 private:
  struct Checkpoint {
    raft::Index commit{};
    Instant known_at{};
  };

  [[nodiscard]] bool is_core_current() const;
  void track_freshness();
  void note_fresh(Instant at) {
    lacks_writes_ = false;
    fresh_at_ = std::max(at, fresh_at_.value_or(at));
  }

  ReplicaContext& context_;
  const LocalLog& log_;
  Instant start_;
  Instant vouched_at_{};                 // the latest Raft::vouched_at()
  std::optional<Instant> doubts_since_;  // set from the end of a long silence until a proof
  Hint hint_;
  bool lacks_writes_ = false;
  Leadership published_;                      // the latest Leadership event
  std::optional<Instant> published_lost_at_;  // set while that event names no leader
  std::optional<Instant> core_lost_at_;       // set while the core has no leader
  std::optional<Instant> fresh_at_;           // all that was committed by then has been delivered
  std::optional<Checkpoint> checkpoint_;  // once its commit is applied, its time becomes fresh_at_
};

}  // namespace rollcall::consensus
