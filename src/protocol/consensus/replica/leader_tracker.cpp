// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/leader_tracker.hpp"

namespace rollcall::consensus {

void LeaderTracker::tick() {
  if (log_.hears_leader()) {
    core_lost_at_.reset();
    if (log_.participates()) track_freshness();
  } else if (log_.raft() != nullptr && !core_lost_at_) {
    core_lost_at_ = context_.now;
  }
}

/// To hear the leader is not enough: a disk that refuses writes keeps entries from being applied.
void LeaderTracker::track_freshness() {
  const raft::Raft& raft = *log_.raft();
  if (!has_caught_up() && !raft.has_commit_in_term()) return;
  const Instant vouched = raft.vouched_at();
  const Duration silence = vouched - std::exchange(vouched_at_, std::max(vouched, vouched_at_));
  if (has_caught_up() && silence > Timing::silence_max &&
      vouched - *fresh_at_ > Timing::silence_max) {
    doubts_since_ = context_.now;
  }
  if (doubts_since_) return;
  if (checkpoint_ && raft.applied() < checkpoint_->commit) return;
  if (checkpoint_) note_fresh(checkpoint_->known_at);
  checkpoint_ = {.commit = raft.known_commit(), .known_at = vouched};
  if (raft.applied() >= checkpoint_->commit) note_fresh(vouched);
}

/// A leader with another setting may send its heartbeats rarely.
Instant LeaderTracker::proof_due() const {
  if (!fresh_at_ || !log_.participates() || !log_.hears_leader()) return never;
  if (doubts_since_) return *doubts_since_;
  const Timing& timing = context_.config.timing;
  if (log_.leads() || timing.election_timeout == timing.contact_window()) return never;
  return vouched_at_ + Timing::proof_interval;
}

void LeaderTracker::on_proof(Instant asked_at) {
  note_fresh(asked_at);
  if (context_.now - asked_at <= Timing::silence_max) doubts_since_.reset();
}

void LeaderTracker::on_fetch_reply(FetchReply& reply, Instant sent_at) {
  if (has_hint() && reply.term < hint_.term) return;
  if (!reply.voters.empty()) hint_.voters = std::move(reply.voters);
  if (reply.voters_wanted != 0) hint_.voters_wanted = reply.voters_wanted;
  // Who has no entries only repeats a hint. Two such members would renew each other's for ever.
  const bool is_hearsay =
      std::holds_alternative<FetchElsewhere>(reply.what) && !reply.leader.empty();
  if (is_hearsay && reply.term == hint_.term) return;
  hint_.term = reply.term;
  hint_.leader = std::move(reply.leader);
  hint_.expires = context_.now + Timing::hint_lifetime;
  const auto* entries = std::get_if<FetchedEntries>(&reply.what);
  hint_.is_first_hand = entries != nullptr && reply.stale_ms == 0;
  hint_.is_all_clear = reply.is_all_clear;
  const bool is_all = entries != nullptr && entries->upto >= entries->applied;
  if (!is_all || reply.stale_ms == UINT32_MAX || hint_.leader.empty()) return;
  note_fresh(sent_at - std::chrono::milliseconds(reply.stale_ms));
}

/// The core keeps its leader for a whole election timeout, even if a fetch has shown a later term.
bool LeaderTracker::is_core_current() const {
  return log_.hears_leader() && (log_.leads() || !has_hint() || hint_.term <= log_.raft()->term());
}

std::string_view LeaderTracker::name() const {
  if (log_.refuses_requests()) return {};
  // More proposals would only keep that leader's log ahead of its successor's.
  if (is_core_current() && log_.raft()->follows_unfit_leader()) return {};
  if (is_core_current()) return log_.name_of(log_.raft()->leader());
  // A hint that names this member is about a term that is over.
  if (!has_hint() || hint_.leader == context_.config.self) return {};
  if (!log_.participates() || hint_.term > log_.raft()->term()) return hint_.leader;
  // Only the path to the leader is cut if another voter still hears it. A term that the disk
  // has not stored may be a campaign that nobody will ever hear of.
  return hint_.term >= log_.raft()->stored_hard().term && hint_.is_first_hand ? hint_.leader
                                                                              : std::string_view();
}

raft::Term LeaderTracker::term() const {
  const raft::Term own = log_.raft() != nullptr ? log_.raft()->term() : raft::Term::none;
  if (is_core_current()) return own;
  return name().empty() ? std::max(own, hint_.term) : hint_.term;
}

std::optional<Leadership> LeaderTracker::change() const {
  const bool is_leading = log_.has_taken_over() && !log_.refuses_requests();
  const std::uint64_t number = raft::number(term());
  const std::string_view leader = name();
  const bool is_same = published_.is_leading == is_leading && published_.term == number &&
                       published_.leader == leader;
  if (is_same) return std::nullopt;
  return Leadership{.is_leading = is_leading,
                    .term = number,
                    .leader = std::string(leader),
                    .previous_term = is_leading ? raft::number(log_.previous_term()) : 0};
}

void LeaderTracker::publish(Leadership leadership) {
  published_ = std::move(leadership);
  published_lost_at_ = published_lost_at_.value_or(context_.now);
  if (!published_.leader.empty()) published_lost_at_.reset();
  context_.emit(published_);
}

bool LeaderTracker::has_all_clear(Instant now) const {
  if (log_.leads()) return log_.has_all_clear();
  const bool is_given =
      log_.participates() ? log_.has_all_clear() : has_hint() && hint_.is_all_clear;
  return is_given && stale_for(now) == Duration::zero();
}

Duration LeaderTracker::stale_for(Instant now) const {
  if (!fresh_at_ || context_.fork) return never - start_;
  const ReplicaConfig& config = context_.config;
  const Duration since = std::max(now - *fresh_at_, Duration::zero());
  // Applying takes a moment, and a voter holds a fetch while there is nothing new.
  const bool is_usual = log_.participates()
                            ? log_.hears_leader() && since <= config.timing.contact_window()
                            : since <= Timing::fetch_overdue && !lacks_writes_;
  return is_usual ? Duration::zero() : since;
}

}  // namespace rollcall::consensus
