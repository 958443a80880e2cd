// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/voter_keeper.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {
namespace {

using raft::ChangeKind;
using raft::VoterId;

/// The largest odd number up to this one; of none, none.
std::size_t odd_at_most(std::size_t number) {
  return number == 0 ? 0 : number - (number % 2 == 0 ? 1 : 0);
}
bool has(const std::vector<VoterId>& ids, VoterId id) {
  return std::ranges::find(ids, id) != ids.end();
}

bool is_stuck(const raft::PeerStatus& peer, const VotersNow& voters) {
  return peer.stuck_since &&
         voters.now - std::max(*peer.stuck_since, voters.listens_since) >= Timing::store_time_max;
}

/// Takes the best out of those that are left, by the zones of those that were taken before.
template <class Candidate>
class Chooser {
 public:
  Chooser(std::vector<Candidate> from, std::size_t vacancies)
      : left_(std::move(from)),
        vacancies_(vacancies) {}

  void take(VoterId id) {
    const auto found = std::ranges::find(left_, id, &Candidate::id);
    if (found != left_.end()) take_at(found);
  }
  void take_best() {
    take_at(std::ranges::min_element(left_, {}, [this](const Candidate& one) {
      const std::size_t zone = zones_.contains(one.zone) ? zones_.at(one.zone) : 0;
      return std::tuple(one.cannot_store, one.failed_at, one.is_newcomer && vacancies_ == 0,
                        one.votes_from_memory, !one.is_preferred, zone, one.rank, one.name);
    }));
  }
  [[nodiscard]] std::size_t left() const { return left_.size(); }
  [[nodiscard]] const std::vector<VoterId>& taken() const { return taken_; }

 private:
  void take_at(std::vector<Candidate>::iterator at) {
    ++zones_[at->zone];
    if (at->is_newcomer && vacancies_ > 0) --vacancies_;
    taken_.push_back(at->id);
    left_.erase(at);
  }

  std::vector<Candidate> left_;
  std::size_t vacancies_;  // seats that newcomers may still take
  std::vector<VoterId> taken_;
  std::map<std::string_view, std::size_t> zones_;
};

}  // namespace

void VoterKeeper::on_peers(const Peers& peers, Instant now) {
  peers_.clear();
  listed_ = peers;
  for (const Peer& peer : peers) {
    if (peer.voter == 0) continue;
    // Of two with one id, one is a copy of the other's directory, or its own past.
    const VoterId id{peer.voter};
    if (const Peer* const known = find(id); known != nullptr && !known->is_live()) peers_.erase(id);
    peers_.emplace(id, peer);
    if (peer.votes_from_memory && !peer.log.is_nobody() && !std::ranges::contains(in_memory_, id)) {
      if (in_memory_.size() == raft::Membership::members_max) in_memory_.erase(in_memory_.begin());
      in_memory_.push_back(id);
    }
  }
  note_ages(peers, now);
}

void VoterKeeper::note_ages(const Peers& peers, Instant now) {
  std::vector<Age> ages;
  ages.reserve(peers.size());
  for (const Peer& peer : peers) {
    if (peer.voter != 0) ages.push_back({VoterId{peer.voter}, !peer.is_live(), now});
  }
  std::ranges::sort(ages);
  ages.erase(std::ranges::unique(ages, {}, &Age::id).begin(), ages.end());
  for (Age& age : ages) age.since = unchanged_since(age.id, age.is_away).value_or(now);
  ages_ = std::move(ages);
}

std::optional<Instant> VoterKeeper::unchanged_since(VoterId id, bool is_away) const {
  const auto age = std::ranges::lower_bound(ages_, id, {}, &Age::id);
  if (age == ages_.end() || age->id != id || age->is_away != is_away) return std::nullopt;
  return age->since;
}

std::size_t VoterKeeper::wanted(const raft::Membership& membership) const {
  return membership.wanted == 0 ? config_.voters_wanted : membership.wanted;
}

bool VoterKeeper::has_lost_disk(VoterId id, const raft::Membership& membership) const {
  const auto name = membership.names.find(id);
  if (name == membership.names.end() || find(id) != nullptr) return false;
  const Peer* const now = listed_.find(name->second);
  return now != nullptr && now->is_live() && now->voter != 0;
}

const Peer* VoterKeeper::find(VoterId id) const {
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : &found->second;
}

bool VoterKeeper::is_unfit(VoterId id) const {
  const Peer* const peer = find(id);
  return peer != nullptr && peer->is_live() && peer->cannot_apply;
}

void VoterKeeper::note_missing(const VotersNow& voters) {
  std::map<VoterId, Instant> missing;
  const auto note = [&](VoterId id) {
    if (find(id) != nullptr) return;
    const auto known = missing_since_.find(id);
    missing.emplace(id, known == missing_since_.end() ? voters.now : known->second);
  };
  for (const VoterId id : voters.membership.voters) note(id);
  for (const VoterId id : voters.membership.learners) note(id);
  missing_since_ = std::move(missing);
}

void VoterKeeper::note_trials(const VotersNow& voters) {
  for (const raft::PeerStatus& peer : voters.progress) {
    if (!voters.membership.is_learner(peer.id)) continue;
    const Instant worked = std::min(peer.heard, peer.stuck_since.value_or(never));
    const Duration idle = voters.now - std::max(worked, voters.listens_since);
    if (idle >= std::min(Timing::spare_trial, config_.replace_after)) {
      const bool answers = voters.now - peer.heard < config_.heard_within;
      failed_trials_[peer.id] = {
          voters.now, answers ? Absentee::Why::stores_nothing : Absentee::Why::unreachable};
    } else if (peer.has_caught_up) {
      failed_trials_.erase(peer.id);
    }
  }
  const auto is_live = [&](VoterId id) { return standing(id, voters) == Standing::live; };
  const bool are_whole = voters.membership.voters.size() >= wanted(voters.membership) &&
                         std::ranges::all_of(voters.membership.voters, is_live);
  std::erase_if(failed_trials_, [&](const auto& one) {
    const Peer* const peer = find(one.first);
    return peer == nullptr || !peer->is_live() || voters.membership.is_voter(one.first) ||
           (are_whole && voters.now - one.second.at >= Timing::spare_memory);
  });
}

std::vector<Absentee> VoterKeeper::stuck_learners(const raft::Membership& membership) const {
  std::vector<Absentee> stuck;
  for (const auto& [id, trial] : failed_trials_) {
    const Peer* const peer = find(id);
    if (peer == nullptr || peer->cannot_store) continue;
    stuck.push_back({peer->name, trial.why});
  }
  for (const auto& [id, peer] : peers_) {
    if (!peer.cannot_store || !peer.is_live() || membership.is_voter(id)) continue;
    stuck.push_back({peer.name, Absentee::Why::stores_nothing});
  }
  std::ranges::sort(stuck);
  return stuck;
}

VoterKeeper::Standing VoterKeeper::standing_since(Instant since, Instant now) const {
  return now - since >= config_.replace_after ? Standing::lost : Standing::lapsing;
}

bool VoterKeeper::has_voter_in_memory(const raft::Membership& membership) const {
  return std::ranges::any_of(membership.voters, [this](VoterId id) {
    const Peer* const peer = find(id);
    return peer != nullptr && peer->votes_from_memory;
  });
}

/// A log that began on a disk never has a voter in memory, so it never gets one.
bool VoterKeeper::needs_disks(const raft::Membership& membership) const {
  return !has_voter_in_memory(membership) &&
         std::ranges::none_of(membership.voters,
                              [this](VoterId id) { return std::ranges::contains(in_memory_, id); });
}

/// A member without a disk is no spare for a log on disks: the whole cluster may be stopping.
VoterKeeper::Succession VoterKeeper::succession(const raft::Membership& membership,
                                                VoterId leaver) const {
  const bool needs_disk = std::ranges::any_of(membership.voters, [this](VoterId id) {
    const Peer* const peer = find(id);
    return peer == nullptr || !peer->votes_from_memory;
  });
  std::size_t running = 0;
  std::size_t staying = 0;
  std::size_t spares = 0;
  for (const auto& [id, peer] : peers_) {
    if (!peer.is_live()) continue;
    const bool stays = id != leaver && !peer.is_stopping && !peer.gives_up_vote;
    if (membership.is_voter(id)) {
      ++running;
      if (stays) ++staying;
    } else if (stays && !peer.cannot_apply && !(needs_disk && peer.votes_from_memory)) {
      ++spares;
    }
  }
  const std::size_t seats = std::min(odd_at_most(membership.voters.size()), wanted(membership));
  const bool can_change = spares > 0 || membership.voters.size() > seats;
  if (!can_change || running < membership.quorum() || staying + spares <= seats / 2) {
    return Succession::impossible;
  }
  return staying < membership.quorum() ? Succession::needed : Succession::possible;
}

bool VoterKeeper::replaces_stopping(const VotersNow& voters) const {
  const VoterId leaver = voters.self_leaves ? voters.self : VoterId::nobody;
  return succession(voters.membership, leaver) == Succession::needed;
}

VoterKeeper::Standing VoterKeeper::standing(VoterId id, const VotersNow& voters) const {
  if (id == voters.self) return Standing::live;
  if (has_lost_disk(id, voters.membership)) return Standing::gone;
  const Peer* peer = find(id);
  if (peer == nullptr) return standing_since(missing_since_.at(id), voters.now);
  if (!peer->log.is_nobody() && peer->log != voters.log) return Standing::lost;
  if (peer->gives_up_vote || is_unfit(id)) return Standing::leaving;
  if (peer->is_stopping && voters.membership.is_voter(id) && replaces_stopping(voters)) {
    return Standing::leaving;
  }
  if (!peer->is_live()) {
    return standing_since(unchanged_since(id, true).value_or(voters.now), voters.now);
  }
  if (peer->is_stopping) return Standing::lapsing;
  // It lives, but its part in the log may not.
  const auto heard = std::ranges::find(voters.progress, id, &raft::PeerStatus::id);
  if (heard == voters.progress.end()) return Standing::live;
  const Instant worked = std::min(heard->heard, heard->stuck_since.value_or(never));
  const bool is_idle = voters.now - std::max(worked, voters.listens_since) >= config_.replace_after;
  return is_idle ? Standing::lost : Standing::live;
}

std::size_t VoterKeeper::live_voters(const VotersNow& voters) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      peers_, [&](const auto& one) { return standing(one.first, voters) == Standing::live; }));
}

bool VoterKeeper::is_heard(VoterId id, const VotersNow& voters) const {
  const Standing is = standing(id, voters);
  if (is != Standing::live && is != Standing::leaving) return false;
  if (id == voters.self) return true;
  if (!find(id)->is_live()) return false;
  const auto heard = std::ranges::find(voters.progress, id, &raft::PeerStatus::id);
  return heard != voters.progress.end() && voters.now - heard->heard < config_.heard_within &&
         !is_stuck(*heard, voters);
}

/// A vote that is kept in memory moves to a disk without delay.
bool VoterKeeper::is_newcomer(const Peer& peer, const VotersNow& voters) const {
  if (!peer.votes_from_memory && has_voter_in_memory(voters.membership)) return false;
  const auto live_since = unchanged_since(VoterId{peer.voter}, false);
  return live_since && voters.now - *live_since < config_.age_min;
}

/// Everybody who could vote, and the voters that may come back.
std::vector<VoterKeeper::Candidate> VoterKeeper::roster(const VotersNow& voters) const {
  std::vector<Candidate> list;
  const bool needs_disk = needs_disks(voters.membership);
  const auto add = [&](VoterId id, const Peer& peer) {
    if (id == voters.self && voters.self_leaves) return;
    const bool votes = voters.membership.is_voter(id);
    if (needs_disk && peer.votes_from_memory) return;
    const Standing is = standing(id, voters);
    if (is != Standing::live && (is != Standing::lapsing || !votes)) return;
    std::uint8_t rank = votes ? 0 : 2;
    if (is == Standing::lapsing) rank = 1;
    if (!votes && !voters.membership.is_learner(id)) rank = 3;
    list.push_back({.id = id,
                    .name = peer.name,
                    .zone = peer.zone,
                    .votes_from_memory = peer.votes_from_memory,
                    .is_preferred = peer.is_preferred,
                    .is_newcomer = !votes && !peer.is_preferred && is_newcomer(peer, voters),
                    .rank = rank,
                    .cannot_store = !votes && peer.cannot_store});
    const auto trial = failed_trials_.find(id);
    if (!votes && trial != failed_trials_.end()) list.back().failed_at = trial->second.at;
  };
  static const Peer nobody;
  for (const auto& [id, peer] : peers_) add(id, peer);
  for (const auto& [id, since] : missing_since_) add(id, nobody);
  return list;
}

/// One asking of next().
class VoterKeeper::Plan {
 public:
  Plan(const VoterKeeper& keeper, const VotersNow& voters) : keeper_(keeper), voters_(voters) {
    auto roster = keeper.roster(voters);
    const std::size_t wanted = keeper.wanted(voters.membership);
    const std::size_t able = std::min(roster.size(), wanted);
    const std::size_t seats = std::max<std::size_t>(voters.membership.seats,
                                                    odd_at_most(voters.membership.voters.size()));
    goal_ = std::max(odd_at_most(able), std::min(seats, wanted));
    if (is_mutant(LifeMutant::drops_voters)) goal_ = odd_at_most(keeper.live_voters(voters));
    const std::size_t chosen = std::min(goal_, able);
    const auto seated = static_cast<std::size_t>(std::ranges::count_if(
        roster, [&](const Candidate& one) { return voters.membership.is_voter(one.id); }));
    Chooser<Candidate> chooser(std::move(roster), chosen - std::min(chosen, seated));
    if (chosen > 0) chooser.take(voters.self);
    while (chooser.taken().size() < chosen) chooser.take_best();
    chosen_ = chooser.taken();
    while (chooser.taken().size() < able) chooser.take_best();
    spares_.assign(chooser.taken().begin() + static_cast<std::ptrdiff_t>(chosen),
                   chooser.taken().end());
  }

  std::vector<VoterStep> steps() {
    if (voters_.self_leaves) return leave();
    add_chosen();
    if (steps_.empty()) make_room();
    promote_chosen();
    if (steps_.empty()) {
      for (const Standing one : {Standing::gone, Standing::leaving, Standing::lost}) {
        remove_surplus(one);
      }
      demote_surplus();
    }
    tend_learners();
    if (steps_.empty()) yield_to_preferred();
    return std::move(steps_);
  }

  /// Whether this leader has something to do before it leaves: hand over, or be replaced.
  [[nodiscard]] bool has_heir() const {
    const bool has_candidate = std::ranges::any_of(chosen_, [this](VoterId id) {
      return !membership().is_voter(id) || (has_surplus() && is(id, Standing::live));
    });
    return can_hand_over() || has_candidate;
  }

  [[nodiscard]] Reason what_is_missing() const {
    std::vector<Absentee> missing;
    for (const VoterId id : membership().voters) {
      if (keeper_.is_unfit(id)) {
        missing.push_back({name_of(id), Absentee::Why::cannot_apply});
        continue;
      }
      if ((is(id, Standing::live) || keeps_unwanted_vote(id)) && keeper_.is_heard(id, voters_)) {
        continue;
      }
      missing.push_back({name_of(id)});
      if (is(id, Standing::leaving) && keeper_.is_heard(id, voters_)) {
        missing.back().why = Absentee::Why::awaits_successor;
      }
      if (answers_but_is_stuck(id)) missing.back().why = Absentee::Why::stores_nothing;
    }
    if (!missing.empty()) {
      return {
          .kind = Reason::Kind::voters_silent, .absentees = std::move(missing), .needed = goal_};
    }
    const std::size_t size = membership().voters.size();
    if (size >= goal_) return {};
    return {.kind = Reason::Kind::too_few_voters, .present = size, .needed = goal_};
  }

 private:
  [[nodiscard]] const raft::Membership& membership() const { return voters_.membership; }
  [[nodiscard]] bool is(VoterId id, Standing wanted) const {
    return keeper_.standing(id, voters_) == wanted;
  }
  /// With `vote: never` and nobody to take over, it is as good a voter as any.
  [[nodiscard]] bool keeps_unwanted_vote(VoterId id) const {
    const Peer* const peer = keeper_.find(id);
    return peer != nullptr && peer->is_live() && peer->gives_up_vote && !peer->is_stopping &&
           std::ranges::all_of(chosen_, [this](VoterId one) { return membership().is_voter(one); });
  }
  [[nodiscard]] bool answers_but_is_stuck(VoterId id) const {
    const auto at = std::ranges::find(voters_.progress, id, &raft::PeerStatus::id);
    return at != voters_.progress.end() && is_stuck(*at, voters_) &&
           voters_.now - at->heard < keeper_.config_.heard_within;
  }
  void add(ChangeKind kind, VoterId id) {
    steps_.emplace_back(raft::MembershipChange{.kind = kind, .member = id});
  }
  [[nodiscard]] std::string name_of(VoterId id) const {
    const auto noted = membership().names.find(id);
    if (noted != membership().names.end()) return noted->second;
    const Peer* const peer = keeper_.find(id);
    return peer == nullptr ? "a member with an unknown name" : peer->name;
  }
  /// Whether those who were heard just now can decide with one more.
  [[nodiscard]] bool decides_with_one_more() const { return decides(std::nullopt, 1); }
  /// A new leader takes everybody for heard when it begins, and one that was stopped reads what was
  /// said before.
  [[nodiscard]] bool decides_without(VoterId id) const {
    return voters_.now - voters_.listens_since >= keeper_.config_.heard_within && decides(id, 0);
  }
  [[nodiscard]] bool decides(std::optional<VoterId> without, std::size_t more) const {
    std::size_t size = more;
    std::size_t heard = more;
    for (const VoterId id : membership().voters) {
      if (id == without) continue;
      ++size;
      if (keeper_.is_heard(id, voters_)) ++heard;
    }
    return heard > size / 2;
  }

  /// Who leaves hands over where the others can decide even while it still counts as a voter. Else
  /// it is replaced first, if somebody can take its seat; if nobody can, the seat waits for it.
  std::vector<VoterStep> leave() {
    if (can_hand_over()) {
      steps_.emplace_back(HandOver{heir()});
      return std::move(steps_);
    }
    add_chosen();
    promote_chosen();
    if (steps_.empty() && has_surplus() && decides_without(voters_.self)) {
      add(ChangeKind::remove, voters_.self);
    }
    return std::move(steps_);
  }
  /// A voter that cannot apply the log is no heir, but it still votes for one.
  [[nodiscard]] bool can_hand_over() const {
    const auto others = std::ranges::count_if(membership().voters, [this](VoterId id) {
      return id != voters_.self && (is(id, Standing::live) || keeper_.is_unfit(id));
    });
    return static_cast<std::size_t>(others) >= membership().quorum() && heir() != VoterId::nobody;
  }
  /// The live voter that has most of the log.
  [[nodiscard]] VoterId heir() const {
    VoterId best{};
    raft::Index most{};
    for (const VoterId id : membership().voters) {
      if (id == voters_.self || !is(id, Standing::live)) continue;
      const auto at = std::ranges::find(voters_.progress, id, &raft::PeerStatus::id);
      const raft::Index match = at == voters_.progress.end() ? raft::Index{} : at->match;
      if (best != VoterId::nobody && match <= most) continue;
      best = id;
      most = match;
    }
    return best;
  }

  /// A leader always chooses itself, so another must lead to give its seat to a preferred member.
  void yield_to_preferred() {
    const auto is_preferred = [this](VoterId id) {
      const Peer* const peer = keeper_.find(id);
      return peer != nullptr && peer->is_preferred && !peer->votes_from_memory &&
             is(id, Standing::live);
    };
    if (is_preferred(voters_.self) || !is_preferred(heir()) || what_is_missing()) return;
    const bool does_one_wait = std::ranges::any_of(keeper_.peers_, [&](const auto& one) {
      return !membership().is_voter(one.first) && is_preferred(one.first);
    });
    if (does_one_wait) steps_.emplace_back(HandOver{heir()});
  }

  /// More vote than have seats: somebody was replaced.
  [[nodiscard]] bool has_surplus() const { return membership().voters.size() > goal_; }
  void remove_surplus(Standing standing) {
    if (has_surplus()) remove_voters(standing);
  }
  void remove_voters(Standing standing) {
    for (const VoterId id : membership().voters) {
      if (is(id, standing) && decides_without(id)) add(ChangeKind::remove, id);
    }
  }
  /// Whose disk is lost can never answer again: it goes before its successor votes, once that one
  /// could at once.
  void make_room() {
    const bool has_successor = std::ranges::any_of(chosen_, [this](VoterId id) {
      const auto at = std::ranges::find(voters_.progress, id, &raft::PeerStatus::id);
      return membership().is_learner(id) && at != voters_.progress.end() && at->has_caught_up;
    });
    if (has_successor && membership().voters.size() >= goal_) remove_voters(Standing::gone);
  }
  /// All of them before anybody is promoted, so that an even number of voters is soon over.
  void add_chosen() {
    for (const VoterId id : chosen_) {
      if (!membership().is_member(id)) add(ChangeKind::add_learner, id);
    }
  }
  void promote_chosen() {
    if (!steps_.empty() || !decides_with_one_more()) return;
    for (const VoterId id : chosen_) {
      if (membership().is_learner(id)) add(ChangeKind::promote, id);
    }
  }
  void demote_surplus() {
    if (!steps_.empty() || !has_surplus()) return;
    std::vector<std::tuple<bool, std::string_view, VoterId>> surplus;
    for (const VoterId id : membership().voters) {
      if (id == voters_.self || has(chosen_, id) || !decides_without(id)) continue;
      const Peer* peer = keeper_.find(id);
      surplus.emplace_back(is(id, Standing::lapsing),
                           peer == nullptr ? std::string_view() : peer->name, id);
    }
    std::ranges::sort(surplus, std::ranges::greater{});
    for (const auto& [lapsing, name, id] : surplus) add(ChangeKind::demote, id);
  }
  void tend_learners() {
    std::size_t idle = 0;
    std::optional<VoterId> surplus;
    for (const VoterId id : membership().learners) {
      if (!is(id, Standing::live) && !is(id, Standing::lapsing)) {
        add(ChangeKind::remove, id);
      } else if (!has(chosen_, id) && !has(spares_, id) && ++idle > spare_learners_max) {
        surplus = id;
      }
    }
    if (surplus) add(ChangeKind::remove, *surplus);
    for (const VoterId id : spares_) {
      if (!membership().is_member(id)) add(ChangeKind::add_learner, id);
    }
  }

  const VoterKeeper& keeper_;
  const VotersNow& voters_;
  std::size_t goal_ = 0;  // so many shall vote
  Ids chosen_;
  Ids spares_;
  std::vector<VoterStep> steps_;
};

std::vector<VoterStep> VoterKeeper::next(const VotersNow& voters) {
  note_missing(voters);
  note_trials(voters);
  return Plan(*this, voters).steps();
}

bool VoterKeeper::has_heir(const VotersNow& voters) const {
  return Plan(*this, voters).has_heir();
}

Reason VoterKeeper::what_is_missing(const VotersNow& voters) {
  note_missing(voters);
  return Plan(*this, voters).what_is_missing();
}

}  // namespace rollcall::consensus
