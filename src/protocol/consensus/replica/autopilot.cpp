// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/autopilot.hpp"

#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {

Autopilot::Autopilot(ReplicaContext& context, LocalLog& log, const LeaderTracker& leader)
    : context_(context),
      log_(log),
      leader_(leader),
      keeper_({.voters_wanted = context.config.voters_wanted,
               .replace_after = context.config.timing.voter_replace_after,
               .age_min = context.config.timing.voter_age_min,
               .heard_within = context.config.timing.contact_window()}) {}

void Autopilot::before_input(Instant now) {
  // A leader has inputs more often than that, unless its process was stopped.
  const bool was_paused = now - context_.now >= context_.config.timing.contact_window();
  if (was_paused && log_.leads()) listens_since_ = now;
}

/// Most members never vote, and need no second list of all members.
void Autopilot::inform_keeper() {
  was_member_ = was_member_ || log_.is_member() || log_.leads();
  if (!was_member_) return keeper_.note_ages(context_.peers, context_.now);
  keeper_.on_peers(context_.peers, context_.now);
}

void Autopilot::on_peers() {
  inform_keeper();
  if (log_.leads()) wake();
  const Peer* const self = context_.peer(context_.config.self);
  if (self == nullptr) return;
  const bool is_new_life = !own_life_.id.is_nobody() && self->life != own_life_;
  if (self->is_live() && (was_away_ || is_new_life)) {
    departure_.reset();  // it has left and is back, so it stays
    has_passed_lead_ = false;
  }
  was_away_ = !self->is_live();
  own_life_ = self->life;
}

void Autopilot::on_elected() {
  plan_at_ = listens_since_ = context_.now;
  shortfall_ = {Reason::Kind::leader_listens};
  voters_asked_ = 0;
}

void Autopilot::on_not_leader() {
  if (departure_ && plan_at_ != never) has_passed_lead_ = true;
  plan_at_ = never;
}

VotersNow Autopilot::voters_now(const std::vector<raft::PeerStatus>& progress) const {
  const bool departs =
      departure_ && (!has_passed_lead_ || succession() == VoterKeeper::Succession::needed);
  const Peer* const self = context_.peer(context_.config.self);
  const bool is_unfit =
      self != nullptr && self->cannot_apply && !is_mutant(LivenessMutant::unfit_member_leads);
  return {.membership = log_.raft()->membership(),
          .progress = progress,
          .self = context_.config.raft.self,
          .self_leaves = departs || is_unfit || context_.config.never_votes,
          .log = log_.id(),
          .listens_since = listens_since_,
          .now = context_.now};
}

bool Autopilot::leaves_no_majority() const {
  if (departure_ != Departure::leave || !log_.is_member()) return false;
  const raft::Membership& membership = log_.raft()->membership();
  std::size_t others = 0;
  std::size_t staying = 0;
  for (const Peer& peer : context_.peers) {
    if (!peer.is_live() || !peer.takes_part || peer.name == context_.config.self) continue;
    ++others;
    if (membership.is_voter(raft::VoterId{peer.voter}) && !peer.gives_up_vote) ++staying;
  }
  return membership.is_voter(context_.config.raft.self) && others > 0 &&
         staying < membership.quorum();
}

void Autopilot::tick() {
  if (!was_member_ && (log_.is_member() || log_.leads())) inform_keeper();
  if (!was_away_) is_still_needed_ = leaves_no_majority();
  if (!log_.leads() || context_.now < plan_at_) return;
  const Timing& timing = context_.config.timing;
  const auto progress = log_.raft()->peers();
  const VotersNow voters = voters_now(progress);
  const bool has_listened = context_.now - listens_since_ >= timing.contact_window();
  shortfall_ =
      has_listened ? keeper_.what_is_missing(voters) : Reason{Reason::Kind::leader_listens};
  log_.set_all_clear(!shortfall_);
  const auto steps = keeper_.next(voters);
  const auto note = due_note();
  // Before any step is taken: it may be committed at once, and wake the autopilot for the next.
  const bool is_busy = !steps.empty() || note || !has_listened;
  plan_at_ = context_.now + (is_busy ? timing.heartbeat_interval() : Timing::plan_interval);
  if (note && take(*note)) return;
  for (const VoterStep& step : steps) {
    if (take(step)) return;
  }
}

/// What the log does not say yet: how many shall vote, and whose each vote is.
std::optional<raft::MembershipChange> Autopilot::due_note() const {
  const raft::Membership& membership = log_.raft()->membership();
  raft::MembershipChange note{.kind = raft::ChangeKind::note};
  if (voters_asked_ != 0 && voters_asked_ != membership.wanted) {
    note.wanted = voters_asked_;
  } else if (membership.wanted == 0) {
    note.wanted = static_cast<std::uint8_t>(context_.config.voters_wanted);
  }
  const auto add = [&](raft::VoterId id) {
    const std::string_view name = log_.name_of(id);
    const auto noted = membership.names.find(id);
    if (!name.empty() && (noted == membership.names.end() || noted->second != name)) {
      note.names.emplace(id, name);
    }
  };
  for (const raft::VoterId id : membership.voters) add(id);
  for (const raft::VoterId id : membership.learners) add(id);
  return note.wanted == 0 && note.names.empty() ? std::nullopt : std::optional(std::move(note));
}

bool Autopilot::take(VoterStep step) {
  if (const auto* hand_over = std::get_if<HandOver>(&step)) {
    return log_.request(&raft::Raft::transfer, hand_over->to).has_value();
  }
  auto& change = std::get<raft::MembershipChange>(step);
  const std::string_view name = log_.name_of(change.member);
  if (!name.empty()) change.names.emplace(change.member, name);
  return log_.request(&raft::Raft::change, change).has_value();
}

void Autopilot::want_voters(std::uint8_t wanted) {
  if (log_.leads()) {
    voters_asked_ = wanted;
    wake();
  } else if (const std::string_view leader = leader_.name(); !leader.empty()) {
    context_.send(leader, WantVoters{.log = log_.id(), .wanted = wanted});
  }
}

void Autopilot::prepare_to_leave(Departure departure) {
  departure_ = departure;
  noticed_at_ = context_.now + Timing::notice_time;
  has_passed_lead_ = false;
  if (log_.leads()) wake();
}

Instant Autopilot::next_deadline() const {
  return departure_ && context_.now < noticed_at_ ? std::min(plan_at_, noticed_at_) : plan_at_;
}

VoterKeeper::Succession Autopilot::succession() const {
  return keeper_.succession(log_.raft()->membership(), context_.config.raft.self);
}

/// Whether the majority may still depend on this member, and waiting can change that.
bool Autopilot::must_stay() const {
  if (!log_.leads() && !log_.is_member()) return false;
  // It must hear of others that leave too, to know whether it is still needed.
  if (departure_ == Departure::leave && context_.now < noticed_at_) return true;
  const VoterKeeper::Succession is = succession();
  if (is == VoterKeeper::Succession::impossible) return false;
  if (!log_.is_membership_committed()) return true;
  return log_.raft()->membership().is_voter(context_.config.raft.self) &&
         (is == VoterKeeper::Succession::needed || context_.now < noticed_at_);
}

bool Autopilot::has_handed_over() const {
  if (!departure_ || must_stay()) return false;
  if (log_.leads()) return has_passed_lead_ || !keeper_.has_heir(voters_now(log_.raft()->peers()));
  if (!gives_up_vote() || !log_.participates()) return true;
  const raft::Membership& membership = log_.raft()->membership();
  if (!membership.is_voter(context_.config.raft.self)) return true;
  // The leader sees by this member's record that its vote is free, and looks for another voter.
  return membership.voters.size() <= membership.seats &&
         std::ranges::none_of(context_.peers, [&](const Peer& one) {
           return one.is_live() && one.voter != 0 && !one.gives_up_vote && !one.cannot_apply &&
                  !membership.is_voter(raft::VoterId{one.voter});
         });
}

}  // namespace rollcall::consensus
