// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/consensus/replica/fetch_pace.hpp"
#include "protocol/consensus/replica/read_index.hpp"

namespace rollcall::consensus {

/// Follows the log without a vote: one fetch at a time from one voter, which replies when it has
/// something. Each member prefers near voters, and among those goes by a hash with its own name,
/// so they share the work.
/// It leaves a voter that answers but is itself not up to date.
///
/// A held fetch does not show whether its voter is alive. So when a request is overdue, the fetch
/// is replaced by one that must be answered at once. If that is overdue too, other voters are
/// asked.
///
/// Source: KIP-595, "A Raft protocol for the metadata quorum", 2020: followers fetch.
class Fetcher {
 public:
  Fetcher(ReplicaContext& context, LocalLog& log, LeaderTracker& leader, const ReadIndex& reads)
      : context_(context),
        log_(log),
        leader_(leader),
        reads_(reads),
        token_(context.first_token()) {}

  void on_reply(const std::string& from, FetchReply& reply);
  void on_peers();
  void on_unreachable(const std::string& peer) {
    if (peer == source_) fail_source();
  }
  /// As in Replica.
  bool attend(Topic topic, Instant now);
  void set_waiting_since(Instant since) { waiting_since_ = since; }
  [[nodiscard]] bool is_catching_up(Topic topic) const { return pace_.is_catching_up(topic); }
  [[nodiscard]] const std::string& source() const { return source_; }
  void tick();
  void check_invariants() const;
  [[nodiscard]] Instant next_deadline() const;

 private:
  [[nodiscard]] Instant needed_from() const;
  [[nodiscard]] Instant leader_overdue_at() const;
  [[nodiscard]] bool can_serve(const Peer& peer) const;
  [[nodiscard]] std::vector<const Peer*> other_sources() const;
  [[nodiscard]] std::string choose_source() const;
  [[nodiscard]] bool is_from_stale_source(const FetchReply& reply) const;
  [[nodiscard]] bool may_pace() const;
  void replace_fetch(Instant now);
  [[nodiscard]] Instant request_overdue_at() const;
  void on_request_overdue();
  void take_next_source();
  void move_to_preferred();
  void stop();
  void fail_source();
  void send_fetch();
  void await_reply();
  void send_hedge();
  [[nodiscard]] std::vector<const Peer*> voter_sources() const;
  [[nodiscard]] bool answers_hedge(const FetchReply& reply) const;
  void on_fetched(FetchedEntries& fetched);
  void on_fetched(FetchedPiece& fetched);
  void on_fetched(FetchElsewhere&) { fail_source(); }

  ReplicaContext& context_;
  LocalLog& log_;
  LeaderTracker& leader_;
  const ReadIndex& reads_;
  FetchPace pace_;
  Instant waiting_since_ = never;  // of the oldest unanswered write or renewal
  Duration answer_time_ = Timing::answer_time_min;
  Instant asked_at_{};  // awaits_since_, or the latest hedge
  Instant next_probe_{};
  bool may_be_held_ = false;  // the source's silence means nothing yet
  std::string preferred_;     // the first of voter_sources() when they were last compared
  bool has_moved_ = false;    // to preferred_, and has not asked it yet
  Instant compare_at_{};
  Instant return_at_{};
  Instant hedge_at_ = never;  // when another voter is asked too, while the source is silent
  std::size_t hedges_ = 0;    // of the open fetch
  bool is_level_ = false;     // the latest reply left nothing to fetch
  bool has_turned_ = false;   // that reply was stale, and the new source has not been heard yet
  std::string source_;        // the member asked; empty: to be chosen, and no fetch is under way
  std::uint64_t token_;       // of the latest fetch; replies to others are late
  bool needs_prompt_reply_ = false;  // the next fetch must not be held
  Instant awaits_since_{};           // the latest fetch, or the latest reply to one that stands
  Instant sent_at_{};                // of the latest fetch
  std::optional<raft::Index> stands_after_;  // what the latest fetch asked, if it stands
  Instant timeout_at_ = never;               // never unless a fetch is under way
  Instant send_at_ = never;                  // never while a fetch is under way, or none is needed
  std::size_t failures_ = 0;                 // in a row; selects the next source
  Duration backoff_ = Timing::fetch_retry_min;  // doubles with each failure
  bool lacks_source_ = false;                   // so the next member list ends the wait
  bool log_exists_ = false;                     // by the latest member list
  std::optional<FetchedPiece> download_;        // a snapshot, with its data from offset 0 so far
};

}  // namespace rollcall::consensus
