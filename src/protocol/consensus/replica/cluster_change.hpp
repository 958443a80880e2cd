// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "protocol/consensus/replica/leader_tracker.hpp"
#include "protocol/consensus/replica/local_log.hpp"
#include "protocol/consensus/replica/replica_context.hpp"

namespace rollcall::consensus {

/// Decides when this member leaves its log for that of another cluster (Peer::other_cluster).
/// Neither of the two cases can lose a write:
///
/// - It has no vote, no voter of its log is alive, and the other cluster was restored or recovered
///   from this one.
/// - Its log is tentative: it began it by its settings, and no client or other member has used it.
///
/// Source: PROTOCOL.md, "The cluster's id".
class ClusterChange {
 public:
  ClusterChange(ReplicaContext& context, LocalLog& log, const LeaderTracker& leader)
      : context_(context),
        log_(log),
        leader_(leader) {}

  /// A command is about to be proposed at this member.
  void on_proposal(Bytes command);
  void tick();
  [[nodiscard]] Instant next_deadline() const;

 private:
  void leave(const LogId& log, const LogId& successor);
  [[nodiscard]] bool was_found_while_founding(const Peer& own) const;
  [[nodiscard]] bool may_follow_successor(const Peer& own) const;

  ReplicaContext& context_;
  LocalLog& log_;
  const LeaderTracker& leader_;
  Instant successor_due_ = never;  // never unless may_follow_successor() holds
};

}  // namespace rollcall::consensus
