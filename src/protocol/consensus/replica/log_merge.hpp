// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/consensus/replica/leader_tracker.hpp"

namespace rollcall::consensus {

/// Resolves a split brain: of two logs that meet, one continues and the other ends.
///
/// The leaders exchange the ranks of their logs (log_rank.hpp). The lower one stops answering at
/// once, and commits a last entry that names its successor. Its members then set their state aside
/// and join the successor as new voters.
///
/// Only a leader ends its log, and only by a committed entry: if single members went over by
/// hearsay, both logs could lose their majorities. A log without a quorum cannot end: its members
/// wait for the others, or for an operator.
class LogMerge {
 public:
  LogMerge(ReplicaContext& context, LocalLog& log, const LeaderTracker& leader)
      : context_(context),
        log_(log),
        leader_(leader) {}

  /// Answers a frame for a log that has ended with LogOver; false for any other frame.
  bool refuse_if_ended(const std::string& from, const Frame& frame);
  void on_meet(const std::string& from, const Meet& meet);
  void on_log_over(const LogOver& frame);
  void on_membership_committed(const raft::Membership& membership);
  void on_peers();
  void tick();
  [[nodiscard]] Instant next_deadline() const;

  /// Live members have another log, and none has this one.
  [[nodiscard]] bool is_isolated() const { return is_isolated_; }
  /// The end that was committed, while this member stays to pass it on.
  [[nodiscard]] std::optional<EndedLog> committed_end() const;

 private:
  void schedule_end(const LogId& successor, Instant at);
  void leave_if_isolated();
  void report_ended_logs();
  void lead();
  bool advertise(const Meet& meet);
  [[nodiscard]] Meet own_meet() const;

  ReplicaContext& context_;
  LocalLog& log_;
  const LeaderTracker& leader_;

  Ended end_;               // the event to publish at end_at_
  Instant end_at_ = never;  // never again once it is published
  bool has_ended_ = false;  // it is published

  Instant advertise_at_{};      // when a leader next sends its rank to members of other logs
  std::size_t advertised_ = 0;  // ranks sent so far: the place of the round robin

  std::string reported_to_;    // the leader that is told of config.ended
  int reports_ = 0;            // how often it was told
  Instant report_at_ = never;  // never: often enough, or there is no leader

  bool is_isolated_ = false;
  std::optional<Instant> isolated_since_;  // set while the timeout of an isolation runs
  LogId foreign_log_;                      // what the others have, while is_isolated_
};

}  // namespace rollcall::consensus
