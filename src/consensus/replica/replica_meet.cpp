// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "consensus/mutants.hpp"
#include "consensus/replica/log_rank.hpp"
#include "consensus/replica/replica_state.hpp"

/// Two logs that meet: one goes on, the other ends.
///
/// The leaders tell each other how their logs rank (log_rank.hpp). The one with the lower rank
/// stops answering at once, and commits a last entry that names the other log. When that is
/// committed, its members put aside what was agreed, and come to the other log as new voters.
///
/// Only a leader ends its log, and only by a committed entry: if single members went over by
/// hearsay, both logs could lose their majorities. A log that cannot decide cannot end either: its
/// members wait for the others, or for an operator.
namespace rollcall::consensus {
namespace {

constexpr Duration meet_interval = std::chrono::seconds(1);
constexpr Duration meet_again = std::chrono::milliseconds(100);
/// So many members of other logs are told at once; the others are next.
constexpr std::size_t meet_peers_max = 8;
/// Each leader hears so often of logs that have ended, from each member that had a part in them.
constexpr int ended_tellings_max = 3;
constexpr std::size_t ended_told_max = 8;
/// A member that knows of the end stays for so long, so that the others hear of it.
constexpr Duration end_linger = std::chrono::milliseconds(500);
/// Who follows without a vote, and finds nobody of its log for so long, follows the log that is
/// there.
constexpr Duration alone_max = std::chrono::seconds(30);

/// Nothing: the frame is not about one log.
const LogId* log_of(const Frame& frame) {
  if (const auto* const raft = std::get_if<RaftFrame>(&frame)) return &raft->log;
  if (const auto* const propose = std::get_if<ProposeFrame>(&frame)) return &propose->log;
  if (const auto* const read = std::get_if<ReadFrame>(&frame)) return &read->log;
  if (const auto* const fetch = std::get_if<Fetch>(&frame)) return &fetch->log;
  if (const auto* const want = std::get_if<WantVoters>(&frame)) return &want->log;
  if (const auto* const meet = std::get_if<Meet>(&frame)) return &meet->rank.log;
  return nullptr;
}

}  // namespace

// --- logs that have ended ------------------------------------------------------------------------
const EndedLog* Replica::State::ended(const LogId& log) const {
  const auto found = std::ranges::find(config_.ended, log, &EndedLog::log);
  return found == config_.ended.end() ? nullptr : &*found;
}

/// Who still takes part in a log that has ended is told so.
bool Replica::State::answer_if_ended(const std::string& from, const Frame& frame) {
  const LogId* const log = log_of(frame);
  const EndedLog* const found = log == nullptr ? nullptr : ended(*log);
  if (found == nullptr) return false;
  send(from, LogOver{*found});
  return true;
}

void Replica::State::on_log_over(const LogOver& frame) {
  if (frame.ended.log != log_ || log_.is_nobody() || is_over_) return;
  successor_ = frame.ended.successor;
  is_end_decided_ = true;
  end_at_ = now_;
}

/// The last entry is committed.
void Replica::State::note_end(const raft::Membership& membership) {
  if (membership.successor.is_nobody() || end_at_ != never || is_over_) return;
  successor_ = membership.successor;
  is_end_decided_ = true;
  end_at_ = now_ + end_linger;
}

void Replica::State::settle_end() {
  if (is_over_ || now_ < end_at_) return;
  is_over_ = true;
  end_at_ = never;
  emit(Ended{.what = {.log = log_, .successor = successor_}, .is_decided = is_end_decided_});
}

/// Whether all others have another log.
void Replica::State::note_company() {
  const auto has_mine = [this](const Peer& peer) {
    return peer.is_live() && peer.name != config_.self && peer.log == log_;
  };
  const auto stranger = std::ranges::find_if(
      peers_, [this](const Peer& peer) { return peer.is_live() && is_of_another_log(peer); });
  is_alone_ =
      !log_.is_nobody() && stranger != peers_.end() && std::ranges::none_of(peers_, has_mine);
  if (!is_alone_) return alone_since_.reset();
  if (!alone_since_) alone_since_ = now_;
  log_of_others_ = stranger->log;
}

/// A member without a vote has nothing that another log could lack. But it cannot know that its own
/// has ended, so it tells nobody so, and may come back.
void Replica::State::settle_alone() {
  if (!alone_since_ || now_ - *alone_since_ < alone_max) return;
  alone_since_.reset();
  if (is_over_ || end_at_ != never || has_stake()) return;
  successor_ = log_of_others_;
  is_end_decided_ = false;
  end_at_ = now_;
}

/// What the views of an ended log had for numbers must not be given again where its members are
/// now. It may have ended before its last leader could say so, and leaders change: each is told by
/// all who know, and the registry keeps what it has heard.
void Replica::State::tell_of_ended() {
  if (config_.ended.empty() || is_over_) return;
  const std::string_view leader = leads() && !has_taken_over() ? "" : leader_now();
  if (told_of_ended_ != leader) {
    told_of_ended_ = leader;
    ended_tellings_ = 0;
    tell_ended_at_ = leader.empty() ? never : now_;
  }
  if (now_ < tell_ended_at_) return;
  tell_ended_at_ = ++ended_tellings_ < ended_tellings_max ? now_ + meet_interval : never;
  const std::size_t told = std::min(config_.ended.size(), ended_told_max);
  for (std::size_t i = config_.ended.size() - told; i < config_.ended.size(); ++i) {
    const LogId& log = config_.ended[i].log;
    if (leads()) {
      emit(MetLog{.log = log, .unix_seconds = unix_now()});
    } else {
      send(told_of_ended_, meet_of({.log = log}, false));
    }
  }
}

bool Replica::State::has_stake() const {
  return raft_ && !removed_ && raft_->membership().is_member(config_.raft.self);
}

// --- whose log goes on ---------------------------------------------------------------------------
bool Replica::State::is_of_another_log(const Peer& peer) const {
  return peer.name != config_.self && !peer.log.is_nobody() && peer.log != log_ &&
         ended(peer.log) == nullptr;
}

bool Replica::State::gives_way() const {
  return !yields_to_.is_nobody() || (raft_ && !raft_->membership().successor.is_nobody());
}

void Replica::State::settle_meeting() {
  settle_alone();
  settle_end();
  tell_of_ended();
  if (!leads()) yields_to_ = {};  // the next leader hears of it, too
  if (!has_taken_over()) return;
  if (!yields_to_.is_nobody() && raft_->membership().successor.is_nobody()) {
    (void)take(raft::MembershipChange{.kind = raft::ChangeKind::note, .successor = yields_to_});
  }
  if (now_ < meet_at_ || gives_way()) return;
  if (raft_->commit() < membership_at_) {
    // It may be lost yet, and a rank that was told must never fall.
    meet_at_ = now_ + meet_again;
  } else {
    (void)tell_strangers(true);
  }
}

Meet Replica::State::meet_of(const LogRank& rank, bool is_led) const {
  return {.rank = rank, .unix_seconds = unix_now(), .is_led = is_led};
}

/// Says to members of other logs that this one is here. False: none are known.
bool Replica::State::tell_strangers(bool is_led) {
  std::vector<const Peer*> strangers;
  for (const Peer& peer : peers_) {
    if (peer.is_live() && is_of_another_log(peer)) strangers.push_back(&peer);
  }
  meet_at_ = strangers.empty() ? never : now_ + meet_interval;
  const Meet meet = meet_of(rank_of(log_, raft_->membership(), raft_->commit()), is_led);
  for (std::size_t i = 0; i < std::min(strangers.size(), meet_peers_max); ++i) {
    send(strangers[strangers_told_++ % strangers.size()]->name, meet);
  }
  return !strangers.empty();
}

void Replica::State::on_meet(const std::string& from, const Meet& meet) {
  if (log_.is_nobody() || meet.rank.log == log_ || !raft_ || is_over_) return;
  if (!leads()) {
    const std::string_view leader = leader_now();
    if (!leader.empty() && !meet.is_passed_on) {
      Meet next = meet;
      next.is_passed_on = true;
      return send(std::string(leader), next);
    }
    // So that its numbers are not given again, although it gives none now.
    if (leader.empty() && participates() && meet.is_led) {
      send(from, meet_of(rank_of(log_, raft_->membership(), raft_->commit()), false));
    }
    return;
  }
  // What is not committed yet may be lost, and a rank must never fall.
  if (!has_taken_over() || raft_->commit() < membership_at_ || gives_way()) return;
  const LogRank own = rank_of(log_, raft_->membership(), raft_->commit());
  if (meet.is_led && meet.rank.outranks(own) && !is_mutant(LifeMutant::no_log_gives_way)) {
    // The other must hear of this log before it ends: its numbers must not be given again there.
    if (!meet.is_passed_on) {
      send(from, meet_of(own, false));
    } else if (!tell_strangers(false)) {
      return;
    }
    yields_to_ = meet.rank.log;
  } else {
    emit(MetLog{.log = meet.rank.log,
                .is_led = meet.is_led,
                .unix_seconds = std::max(unix_now(), meet.unix_seconds)});
  }
}

Instant Replica::State::meet_deadline() const {
  Instant at = std::min(end_at_, tell_ended_at_);
  if (has_taken_over() && !gives_way()) at = std::min(at, meet_at_);
  if (alone_since_) at = std::min(at, *alone_since_ + alone_max);
  return at;
}

}  // namespace rollcall::consensus
