// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "consensus/mutants.hpp"
#include "consensus/replica/replica_state.hpp"

/// Who leads, and what the leader does about who votes.
namespace rollcall::consensus {
namespace {

/// How often the leader looks at its voters when nothing calls for it; they may be silent, too.
constexpr Duration keep_interval = std::chrono::seconds(1);

}  // namespace

VotersNow Replica::State::voters_now(const std::vector<raft::PeerStatus>& progress) const {
  return {.membership = raft_->membership(),
          .progress = progress,
          .self = config_.raft.self,
          .self_leaves = leaves_ && !has_passed_lead_,
          .log = log_,
          .listens_since = listens_since_,
          .now = now_};
}

void Replica::State::settle_voters() {
  if (!leads() || now_ < keep_at_) return;
  const auto progress = raft_->peers();
  // A copy: what is taken changes it.
  const raft::Membership membership = raft_->membership();
  const VotersNow voters = voters_now(progress);
  const bool has_listened = now_ - listens_since_ >= config_.raft.election_timeout;
  missing_ = has_listened ? keeper_.what_is_missing(voters) : "a new leader listens for the voters";
  const auto steps = keeper_.next(voters);
  const auto note = due_note();
  // Beforehand: what is taken may be committed at once, and ask for the next step.
  const bool is_busy = !steps.empty() || note || !has_listened;
  keep_at_ = now_ + (is_busy ? config_.raft.heartbeat_interval : keep_interval);
  if (note && take(*note)) return;
  for (const VoterStep& step : steps) {
    if (take(step)) return;
  }
}

/// What the log does not say yet: how many shall vote, and whose each vote is.
std::optional<raft::MembershipChange> Replica::State::due_note() const {
  const raft::Membership& membership = raft_->membership();
  raft::MembershipChange note{.kind = raft::ChangeKind::note};
  if (voters_asked_ != 0 && voters_asked_ != membership.wanted) {
    note.wanted = voters_asked_;
  } else if (membership.wanted == 0) {
    note.wanted = static_cast<std::uint8_t>(config_.voters_wanted);
  }
  const auto add = [&](raft::VoterId id) {
    const std::string_view name = name_of(id);
    const auto noted = membership.names.find(id);
    if (!name.empty() && (noted == membership.names.end() || noted->second != name)) {
      note.names.emplace(id, name);
    }
  };
  for (const raft::VoterId id : membership.voters) add(id);
  for (const raft::VoterId id : membership.learners) add(id);
  return note.wanted == 0 && note.names.empty() ? std::nullopt : std::optional(std::move(note));
}

bool Replica::State::take(VoterStep step) {
  bool taken = false;
  with_raft([&](raft::Raft& raft, Instant at, raft::Effects& out) {
    if (auto* change = std::get_if<raft::MembershipChange>(&step)) {
      const std::string_view name = name_of(change->member);
      if (!name.empty()) change->names.emplace(change->member, name);
      taken = raft.change(*change, at, out).has_value();
    } else {
      taken = raft.transfer(std::get<HandOver>(step).to, at, out).has_value();
    }
  });
  return taken;
}

void Replica::State::want_voters(std::uint8_t wanted) {
  if (leads()) {
    voters_asked_ = wanted;
    keep_at_ = now_;
  } else if (const std::string_view leader = leader_now(); !leader.empty()) {
    send(std::string(leader), WantVoters{.log = log_, .wanted = wanted});
  }
}

void Replica::State::on_want_voters(const WantVoters& frame) {
  if (is_of_this_log(frame.log) && leads()) want_voters(frame.wanted);
}

void Replica::State::prepare_to_leave(Departure departure) {
  leaves_ = true;
  has_passed_lead_ = false;
  departure_ = departure;
  if (leads()) keep_at_ = now_;
}

bool Replica::State::has_handed_over() const {
  if (!leaves_) return false;
  if (leads() && has_passed_lead_) return true;
  if (leads()) {
    const auto progress = raft_->peers();
    return !keeper_.has_heir(voters_now(progress));
  }
  // The leader sees by this member's record that its vote is free, and looks for another voter.
  const bool waits = departure_ == Departure::leave && participates() &&
                     raft_->membership().is_voter(config_.raft.self);
  if (!waits) return true;
  const raft::Membership& membership = raft_->membership();
  return membership.voters.size() <= membership.seats &&
         std::ranges::none_of(peers_, [&](const Peer& one) {
           return one.is_live() && one.voter != 0 && !one.gives_up_vote &&
                  !membership.is_voter(raft::VoterId{one.voter});
         });
}

std::string_view Replica::State::leader_now() const {
  if (gives_way()) return {};
  if (raft_ && raft_->leader() != raft::VoterId::nobody) return name_of(raft_->leader());
  // Whoever names this member speaks of what is over.
  if (!has_learned() || learned_.leader == config_.self) return {};
  return participates() && learned_.term <= raft_->term() ? std::string_view() : learned_.leader;
}

raft::Term Replica::State::term_now() const {
  const raft::Term own = raft_ ? raft_->term() : raft::Term::none;
  if (raft_ && raft_->leader() != raft::VoterId::nobody) return own;
  return leader_now().empty() ? std::max(own, learned_.term) : learned_.term;
}

bool Replica::State::has_taken_over() const {
  return leads() && led_term_ == raft_->term() && raft_->applied() >= term_start_;
}

void Replica::State::settle_leadership() {
  const bool is_leading = has_taken_over() && !gives_way();
  const std::uint64_t term = raft::number(term_now());
  const std::string_view leader = leader_now();
  if (leadership_.is_leading == is_leading && leadership_.term == term &&
      leadership_.leader == leader) {
    return;
  }
  if (leadership_.leader != leader) fail_reads_of(leadership_.leader);
  leadership_ = {.is_leading = is_leading, .term = term, .leader = std::string(leader)};
  if (!leader.empty()) {
    nobody_leads_since_.reset();
  } else if (!nobody_leads_since_) {
    nobody_leads_since_ = now_;
  }
  leader_news_ = true;
  emit(leadership_);
}

/// Whether nobody else votes, or learns, under this member's name: an earlier life without its
/// disk.
bool Replica::State::has_own_seat() const {
  if (!participates()) {
    return std::ranges::find(learned_.voters, config_.self) == learned_.voters.end();
  }
  return std::ranges::none_of(raft_->membership().names, [this](const auto& item) {
    return item.second == config_.self && item.first != config_.raft.self &&
           raft_->membership().is_voter(item.first);
  });
}

/// As far as this member can see by itself: the leader's word may be from before it came.
bool Replica::State::do_enough_vote() const {
  const auto live = std::ranges::count_if(
      peers_, [](const Peer& one) { return one.is_live() && one.voter != 0; });
  const auto candidates = static_cast<std::size_t>(live);
  const bool knows = participates();
  const std::size_t voters = knows ? raft_->membership().voters.size() : learned_.voters.size();
  const std::size_t wanted = knows ? raft_->membership().wanted : learned_.voters_wanted;
  const std::size_t able = std::min(candidates, wanted);
  return voters >= able - (able % 2 == 0 && able > 0 ? 1 : 0);
}

/// A latch: what an update waits for before it goes on to the next member. Later, the loss of a
/// voter is an ordinary failure, and no reason to take all members away from their clients.
void Replica::State::settle_ready() {
  if (is_settled_ || !sure_at_ || leadership_.leader.empty()) return;
  if (!has_own_seat() || !do_enough_vote()) return;
  const Peer* const leader = peer(leadership_.leader);
  is_settled_ = leads() ? finds_voters_whole() : leader != nullptr && leader->finds_voters_whole;
  if (is_mutant(LifeMutant::ready_at_once)) is_settled_ = true;
}

}  // namespace rollcall::consensus
