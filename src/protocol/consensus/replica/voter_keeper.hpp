// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/consensus/raft/membership.hpp"
#include "protocol/consensus/raft/raft.hpp"

namespace rollcall::consensus {

struct VoterKeeperConfig {
  std::size_t voters_wanted = 3;  // where the log does not say
  Duration replace_after = Timing().voter_replace_after;
  /// A member that has been live for less takes only a vacant seat.
  Duration age_min{};
  /// A voter that has not answered within this is not counted on.
  Duration heard_within = Timing().contact_window();
};

/// The log as its leader has it now.
struct VotersNow {
  const raft::Membership& membership;
  const std::vector<raft::PeerStatus>& progress;
  raft::VoterId self{};
  bool self_leaves = false;
  LogId log;
  /// Since when it has led and was not stopped: for what was before, nobody can be blamed.
  Instant listens_since{};
  Instant now{};
};

struct HandOver {
  raft::VoterId to{};
  bool operator==(const HandOver&) const = default;
};
using VoterStep = std::variant<raft::MembershipChange, HandOver>;

/// Decides, on the leader, which members should vote, and the next single step towards that.
///
/// It aims for the wanted number of voters, but at first for no more than the largest odd number of
/// live candidates: with an even number, one more would have to answer, and one more could fail.
/// Once there have been three voters, there are always three (Membership::seats), whatever stops or
/// fails: from then on voters are only replaced. So an answered request survives the loss of any
/// one voter, at any time. A candidate has a voter's id, is alive, and has no other log. Preference
/// goes first to those that keep their vote on a disk, then to those with `vote: prefer`, then to
/// zones with the fewest voters, then to present voters, then to present learners, and last to the
/// lowest name. Before all that, a spare that failed to catch up goes behind those not tried since,
/// and one that reports a failing disk goes last.
///
/// How soon a voter is replaced:
/// - It stopped, failed, is silent or stores nothing: after replace_after, because it may come back
///   with its disk. The newcomer learns, is promoted, and only then the old one goes.
/// - It is about to leave for good, or did: immediately, in the same order.
/// - It cannot apply the log: the same. Such a member is no candidate either.
/// - It is about to stop, and those that stay are no majority: the same, if there are spares.
/// - Its name is back with another voter id, so its disk is lost: immediately. The newcomer learns,
/// the old one goes, and then the newcomer is promoted, so that the quorum never exceeds the voters
/// that exist.
///
/// A member that no longer needs to vote stays a learner, so that its log serves as a spare. No
/// voter is removed before the leader has listened for heard_within, and only if the voters that
/// answered within that time can decide without it: a failure detector may not have noticed yet
/// that a voter is gone. A leader that is about to leave hands over; if the others cannot decide
/// without it, and there is a candidate for its seat, it is replaced first.
///
/// Order:   now must not decrease. call on_peers() also while this member does not lead, so that a
///          new leader knows how long each member has been away.
/// Limits:  O(peers) a call.
/// Threads: none; the caller serialises calls.
class VoterKeeper {
 public:
  /// Live learners beyond those that are to become voters; more are sent away.
  static constexpr std::size_t spare_learners_max = 4;

  explicit VoterKeeper(const VoterKeeperConfig& config) : config_(config) {}

  void on_peers(const Peers& peers, Instant now);
  /// The part of on_peers() that cannot be made up for when this member gets a vote.
  void note_ages(const Peers& peers, Instant now);

  /// What to do next, the best first: the first step that the log takes is the only one to be made;
  /// ask again when it is done. Empty: all is as it should be.
  [[nodiscard]] std::vector<VoterStep> next(const VotersNow& voters);
  /// Whether somebody else could keep the log when this member goes.
  [[nodiscard]] bool has_heir(const VotersNow& voters) const;
  /// Why the voters are not as they should be; none if they are, and all answer.
  [[nodiscard]] Reason what_is_missing(const VotersNow& voters);

  /// The spares that did not catch up when they were last tried, as of the latest next().
  [[nodiscard]] std::vector<Absentee> stuck_learners(const raft::Membership& membership) const;

  /// Whether spares take the place of the voters that are stopping.
  enum class Succession : std::uint8_t {
    impossible,  // there are too few spares, or too few voters are left to appoint them
    possible,    // but the voters that stay are a majority
    needed
  };
  /// On any member. `leaver` counts as stopping, whatever its record says so far.
  [[nodiscard]] Succession succession(const raft::Membership& membership,
                                      raft::VoterId leaver) const;

 private:
  enum class Standing : std::uint8_t {
    live,
    lapsing,  // away, but may come back
    lost,     // away for too long, or of another log
    leaving,  // gives its vote up, or cannot apply the log
    gone      // its disk is lost: its name has another id
  };
  struct Candidate {
    raft::VoterId id{};
    std::string_view name;
    std::string_view zone;
    bool votes_from_memory = false;
    bool is_preferred = false;
    bool is_newcomer = false;
    std::uint8_t rank = 0;
    bool cannot_store = false;
    std::optional<Instant> failed_at = {};
  };
  struct FailedTrial {
    Instant at{};  // when it was last seen stuck
    Absentee::Why why{};
  };
  using Ids = std::vector<raft::VoterId>;
  class Plan;

  [[nodiscard]] const Peer* find(raft::VoterId id) const;
  /// It runs, but cannot apply the log.
  [[nodiscard]] bool is_unfit(raft::VoterId id) const;
  [[nodiscard]] std::size_t wanted(const raft::Membership& membership) const;
  /// Whether the member that had this vote is back without it.
  [[nodiscard]] bool has_lost_disk(raft::VoterId id, const raft::Membership& membership) const;
  [[nodiscard]] Standing standing(raft::VoterId id, const VotersNow& voters) const;
  [[nodiscard]] bool needs_disks(const raft::Membership& membership) const;
  [[nodiscard]] bool has_voter_in_memory(const raft::Membership& membership) const;
  [[nodiscard]] bool is_newcomer(const Peer& peer, const VotersNow& voters) const;
  [[nodiscard]] bool replaces_stopping(const VotersNow& voters) const;
  [[nodiscard]] std::size_t live_voters(const VotersNow& voters) const;
  /// It answered just now and stores what it is sent. One that gives its vote up still has it.
  [[nodiscard]] bool is_heard(raft::VoterId id, const VotersNow& voters) const;
  [[nodiscard]] Standing standing_since(Instant since, Instant now) const;
  void note_trials(const VotersNow& voters);
  void note_missing(const VotersNow& voters);
  [[nodiscard]] std::vector<Candidate> roster(const VotersNow& voters) const;
  /// Nothing if that is not its state.
  [[nodiscard]] std::optional<Instant> unchanged_since(raft::VoterId id, bool is_away) const;

  struct Age {
    raft::VoterId id{};
    bool is_away = false;
    Instant since{};

    auto operator<=>(const Age&) const = default;
  };

  VoterKeeperConfig config_;
  std::map<raft::VoterId, FailedTrial> failed_trials_;  // of live members without a vote
  Peers listed_;
  /// The latest that held the log without a disk. A restart gives such a member another id.
  std::vector<raft::VoterId> in_memory_;
  std::map<raft::VoterId, const Peer&> peers_;      // those of listed_ with a voter's id
  std::vector<Age> ages_;                           // by id
  std::map<raft::VoterId, Instant> missing_since_;  // of the membership, and nobody's
};

}  // namespace rollcall::consensus
