// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/consensus/replica/autopilot.hpp"
#include "protocol/consensus/replica/bootstrap.hpp"

namespace rollcall::consensus {

/// Describes the log for operators, and decides when this member is ready. It changes no other
/// part.
class StatusReporter {
 public:
  StatusReporter(const ReplicaContext& context, const LocalLog& log, const LeaderTracker& leader,
                 const Bootstrap& bootstrap, const Autopilot& autopilot)
      : context_(context),
        log_(log),
        leader_(leader),
        bootstrap_(bootstrap),
        autopilot_(autopilot) {}

  void tick();
  [[nodiscard]] LogStatus status(Instant now) const;

 private:
  using Kind = Reason::Kind;

  /// By name and sorted, as far as this member knows.
  struct Voters {
    std::vector<std::string> all;
    std::vector<Absentee> missing;          // not live, or live without their data
    std::vector<std::string> without_data;  // some of the missing
    [[nodiscard]] bool have_quorum() const {
      return 2 * (all.size() - missing.size()) > all.size();
    }
  };

  [[nodiscard]] const std::string& leader() const { return leader_.published().leader; }
  [[nodiscard]] bool has_stale_seat() const;
  [[nodiscard]] bool has_all_clear(Instant now) const;
  [[nodiscard]] bool do_enough_vote() const;
  [[nodiscard]] bool is_election_overdue() const;
  [[nodiscard]] Voters known_voters() const;
  [[nodiscard]] std::string role_text() const;
  [[nodiscard]] std::string voter_text(raft::VoterId id) const;
  [[nodiscard]] Reason voters_lack(Instant now) const;
  [[nodiscard]] Reason unready(Instant now) const;
  [[nodiscard]] Reason trouble(Instant now) const;
  [[nodiscard]] Reason disk_trouble(Instant now) const;
  [[nodiscard]] bool has_fallen_behind(Instant now) const {
    return leader_.has_caught_up() && leader_.stale_for(now) >= Timing::stale_max;
  }
  [[nodiscard]] Reason why_no_log() const;
  [[nodiscard]] Reason why_no_leader() const;

  const ReplicaContext& context_;
  const LocalLog& log_;
  const LeaderTracker& leader_;
  const Bootstrap& bootstrap_;
  const Autopilot& autopilot_;
  /// The voters have been whole since this member started, which a rolling update waits for. It
  /// stays set: a later loss of a voter is no reason to take all members away from their clients.
  bool was_whole_ = false;
};

}  // namespace rollcall::consensus
