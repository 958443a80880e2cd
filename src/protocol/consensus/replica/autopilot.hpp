// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/consensus/replica/leader_tracker.hpp"
#include "protocol/consensus/replica/voter_keeper.hpp"

namespace rollcall::consensus {

/// On the leader, carries out the changes of the voters that VoterKeeper plans. On a member that is
/// about to leave, knows when its leadership and its vote have been handed over.
class Autopilot {
 public:
  Autopilot(ReplicaContext& context, LocalLog& log, const LeaderTracker& leader);

  /// Before the context's time advances to `now`.
  void before_input(Instant now);
  void on_peers();
  void on_elected();
  void on_not_leader();
  /// Plans again at the next tick.
  void wake() { plan_at_ = context_.now; }
  void want_voters(std::uint8_t wanted);
  void prepare_to_leave(Departure departure);
  void tick();
  [[nodiscard]] Instant next_deadline() const;

  /// As in LogStatus.
  [[nodiscard]] bool is_still_needed() const { return is_still_needed_; }
  [[nodiscard]] bool has_handed_over() const;
  [[nodiscard]] bool gives_up_vote() const {
    return departure_ == Departure::leave || context_.config.never_votes;
  }
  [[nodiscard]] bool is_stopping() const {
    return departure_ == Departure::stop && log_.is_member();
  }
  /// On the leader: what the voters lack.
  [[nodiscard]] const Reason& shortfall() const { return shortfall_; }
  [[nodiscard]] std::vector<Absentee> stuck_learners() const {
    return keeper_.stuck_learners(log_.raft()->membership());
  }

 private:
  void inform_keeper();
  [[nodiscard]] VotersNow voters_now(const std::vector<raft::PeerStatus>& progress) const;
  [[nodiscard]] std::optional<raft::MembershipChange> due_note() const;
  [[nodiscard]] VoterKeeper::Succession succession() const;
  [[nodiscard]] bool leaves_no_majority() const;
  [[nodiscard]] bool must_stay() const;
  [[nodiscard]] bool take(VoterStep step);

  ReplicaContext& context_;
  LocalLog& log_;
  const LeaderTracker& leader_;
  VoterKeeper keeper_;
  bool was_member_ = false;
  Instant plan_at_ = never;             // never unless this member leads
  Instant listens_since_{};             // it has led without a pause since then
  Reason shortfall_;                    // as of the latest plan
  std::uint8_t voters_asked_ = 0;       // by an operator in this term; 0: by none
  std::optional<Departure> departure_;  // set from prepare_to_leave() until this member is back
  Instant noticed_at_{};                // by then the other voters know of the departure
  /// It leaves, and another member has led since. If leadership returns, it stays: otherwise
  /// members that stop together would pass it round without end.
  bool has_passed_lead_ = false;
  bool is_still_needed_ = false;  // judged while it was live: afterwards it knows no members
  Life own_life_;                 // in the latest member list
  bool was_away_ = false;         // that list had this member as failed or left
};

}  // namespace rollcall::consensus
