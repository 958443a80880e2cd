// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/consensus/coordinator/proposals.hpp"

namespace rollcall::consensus {

/// The two decisions about shards that need a clock: when to even out the shares, and when to
/// condemn a worker that does not release what it was asked for. Only the leader proposes them, but
/// every member keeps the times, so that it can say what is stuck.
///
/// Joins and leaves put balancing off, so that a rolling update moves each shard once. A worker
/// that crashes in a loop must not: the workers that have outlasted a younger one are *stayers*,
/// and uneven shares among them wait only for Terms::balance_after since a stayer last left.
///
/// Limits:  one proposal a group at a time. A group that is at rest has no deadline.
/// Threads: none; the caller serialises calls.
class ShardKeeper {
 public:
  /// Workers that keep coming and going put balancing off for this long, or for
  /// Terms::balance_after if that is longer.
  static constexpr Duration balance_delay_max = std::chrono::minutes(5);
  /// Between two batches of asks.
  static constexpr Duration batch_interval = std::chrono::milliseconds(100);

  explicit ShardKeeper(const AgreementConfig& config) : proposals_(ProposalOwner::shards, config) {}

  /// The registry was replaced, or this member has begun to lead. All times start again, because
  /// workers could not release anything while there was no leader.
  void restart(const Moment& moment);
  void on_following();
  void on_applied(const registry::Applied& applied, const Moment& moment);
  /// A command of nobody's session was seen committed.
  void on_committed(Bytes command, const Moment& moment);
  void on_refused(const ProposalRefused& refused, const Moment& moment) {
    proposals_.on_refused(refused, moment.now);
  }
  void on_deadline(const Moment& moment);

  [[nodiscard]] Instant next_deadline() const {
    return std::min(proposals_.next_deadline(), alarms_.next());
  }
  /// Since when the worker of that standing has been asked for shards without releasing one; never
  /// if it is not asked for any.
  [[nodiscard]] Instant stuck_since(const std::string& group, std::uint64_t worker) const;

 private:
  struct Wait {
    Instant since;
    std::size_t asked = 0;
  };
  struct Times {
    /// The first and the latest join or leave that balancing has not begun to deal with.
    Instant first_change = never;
    Instant last_change = never;
    /// When to look for uneven shares; never if nothing has happened since the last look.
    Instant balance_at = never;
    /// Of the latest worker that was the youngest when it left. The stayers have lower standings.
    std::uint64_t youngest_gone = 0;
    /// Since when the stayers' shares have been uneven, and no stayer has left.
    Instant uneven_since = never;
    std::map<std::uint64_t, Wait> waits;  // by standing
    bool is_proposing = false;
  };

  void review(const std::string& name, bool have_workers_changed, const Moment& moment);
  void note_departures(const registry::ViewDelta& view, const registry::Group& group);
  void set_alarm(const std::string& name, const Moment& moment);
  static std::optional<registry::Action> decide(const registry::Group& group, Times& times,
                                                Instant now);

  std::map<std::string, Times> groups_;  // those with shards and workers
  Alarms<std::string> alarms_;
  Proposals proposals_;
  std::map<Proposals::Id, std::string> proposed_for_;
};

}  // namespace rollcall::consensus
