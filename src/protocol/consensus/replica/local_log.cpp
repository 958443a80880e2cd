// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/local_log.hpp"

#include "base/check.hpp"
#include "protocol/consensus/mutants.hpp"
#include "protocol/consensus/replica/log_id.hpp"

namespace rollcall::consensus {
namespace {

std::vector<raft::VoterId> voter_ids_where(const Peers& peers, bool (*holds)(const Peer&)) {
  std::vector<raft::VoterId> ids;
  for (const Peer& one : peers) {
    if (one.voter != 0 && holds(one)) ids.push_back(raft::VoterId{one.voter});
  }
  return ids;
}

/// Names of voters that are no longer in the member list.
constexpr std::size_t forgotten_kept_max = 256;

}  // namespace

void LocalLog::adopt(const LogId& log) {
  ROLLCALL_CHECK(id_.is_nobody() && !log.is_nobody());
  id_ = log;
  if (raft_) context_.add(KeepLog{log});
}

bool LocalLog::accepts(const LogId& log) {
  if (log != id_) ++context_.counters.frames_of_another_log;
  return log == id_;
}

bool LocalLog::was_drawn_here() const {
  return id_.low == log_mark(context_.config.raft.self, id_.high);
}

/// An id that was drawn here is published once the first entry is stored. Otherwise, after a crash,
/// others would wait for a log that nobody bootstraps.
LogId LocalLog::announced_id() const {
  const bool is_stored = !raft_ || raft_->stored() > raft::Index::none || !was_drawn_here();
  return is_stored ? id_ : LogId{};
}

std::optional<LogRefusal> LocalLog::append(SharedBytes command) {
  if (refuses_requests()) return LogRefusal::no_leader;
  const auto proposed = raft_->stage(std::move(command));
  if (proposed) return std::nullopt;
  if (proposed.error() == raft::ProposeError::too_large) return LogRefusal::too_large;
  if (proposed.error() == raft::ProposeError::backlog) return LogRefusal::overloaded;
  return LogRefusal::no_leader;
}

void LocalLog::deliver_stored_snapshot() {
  if (!raft_ || !raft_->snapshot()) return;
  raft::RestoreSnapshot restore{*raft_->snapshot()};
  perform(restore);
}

void LocalLog::on_raft_frame(const std::string& from, RaftFrame& frame) {
  if (!raft_ || frame.to != context_.config.raft.self || frame.log.is_nobody()) {
    ++context_.counters.frames_misdirected;
    return;
  }
  if (id_.is_nobody()) adopt(frame.log);
  if (!accepts(frame.log)) return;
  const bool has_room = names_.size() <= context_.peers.size() + forgotten_kept_max;
  if (has_room && !names_.contains(frame.from)) {
    const Peer* const listed = listed_with(frame.from);
    names_.emplace(frame.from, listed != nullptr ? listed->name : from);
  }
  input(&raft::Raft::on_message, frame.from, std::move(frame.message));
  if (!leads() && raft_->leader() == frame.from) set_all_clear(frame.is_all_clear);
}

void LocalLog::set_all_clear(bool is_clear) {
  const bool is_news = is_clear != has_all_clear();
  all_clear_in_ = is_clear ? raft_->term() : raft::Term::none;
  all_clear_until_ = context_.now + context_.config.timing.contact_window();
  if (is_news && leads()) input(&raft::Raft::hasten_heartbeat);
}

Instant LocalLog::next_deadline() const {
  if (!raft_) return never;
  return std::min(raft_->next_deadline(), has_all_clear() && !leads() ? all_clear_until_ : never);
}

void LocalLog::tick() {
  if (hears_leader()) is_removed_ = false;
  if (!raft_) return;
  watch_awaited();
  track_lag();
  if (must_await_core() && participates()) {
    snapshots_refused_ = 0;
    input(&raft::Raft::retry_snapshot);
  }
}

void LocalLog::track_lag() {
  if (lag_ && raft_->applied() >= lag_->commit) lag_.reset();
  if (!lag_ && raft_->applied() < raft_->known_commit()) {
    lag_ = Lag{.commit = raft_->known_commit(), .since = context_.now};
  }
}

Instant LocalLog::core_overdue_at() const {
  if (!lag_ || leads() || is_mutant(LivenessMutant::copy_waits_for_disk)) return never;
  if (raft_->store_failing()) return lag_->since;
  // Without a pending store, it may be receiving a snapshot, whose pieces the disk can refuse too.
  return lag_->since + (raft_->storing_since() ? context_.config.timing.contact_window()
                                               : Timing::store_time_max);
}

/// A member can win votes, or send frames, after the news of its end. With a long election timeout
/// the others would wait for it in vain, so the core gets that news again while it is silent.
void LocalLog::watch_awaited() {
  const Timing& timing = context_.config.timing;
  if (timing.election_timeout == timing.contact_window()) return;
  if (hears_leader()) {
    last_leader_ = raft_->leader();
    last_leader_term_ = raft_->term();
  }
  if (context_.now < std::max(reminded_at_, raft_->vouched_at()) + timing.contact_window()) return;
  reminded_at_ = context_.now;
  if (raft_->stored_hard().term != raft_->term()) return;
  const raft::VoterId awaited =
      last_leader_term_ == raft_->term() ? last_leader_ : raft_->stored_hard().voted_for;
  const Peer* const peer = context_.peer(name_of(awaited));
  if (peer != nullptr && !peer->is_live()) input(&raft::Raft::on_failed, awaited);
}

void LocalLog::check_invariants() const {
  ROLLCALL_CHECK(!raft_ || raft_->applied() <= delivered_);
  ROLLCALL_CHECK(!raft_ || raft_->is_new() || !id_.is_nobody());
}

// --- names -------------------------------------------------------------------------------------
void LocalLog::on_peers(const std::optional<Life>& leader_before) {
  for (const Peer& one : context_.peers) {
    if (one.voter == 0 || one.state == Peer::State::left) continue;
    const raft::VoterId id{one.voter};
    const bool is_involved = !one.log.is_nobody() || (raft_ && raft_->membership().is_member(id));
    if (!is_involved && !names_.contains(id)) continue;
    std::string& name = names_[id];
    if (name == one.name) continue;
    // Of two members that claim an id, the one that is alive keeps it.
    const Peer* known = context_.peer(name);
    const bool stands = known != nullptr && known->voter == one.voter &&
                        known->state == Peer::State::alive && one.state != Peer::State::alive;
    if (!stands) name = one.name;
  }
  const auto is_down = [](const Peer& one) { return !one.is_live(); };
  const auto is_unfit = [](const Peer& one) {
    return one.is_live() && one.cannot_apply && !is_mutant(LivenessMutant::unfit_member_leads);
  };
  if (raft_) raft_->set_down(voter_ids_where(context_.peers, is_down));
  input(&raft::Raft::set_unfit, voter_ids_where(context_.peers, is_unfit));
  const bool has_leader_failed = leader_before && leader_life() != leader_before;
  if (has_leader_failed) input(&raft::Raft::on_failed, raft_->leader());
  if (names_.size() <= context_.peers.size() + forgotten_kept_max) return;
  std::erase_if(names_, [this](const auto& item) {
    return context_.peer(item.second) == nullptr &&
           !(raft_ && raft_->membership().is_member(item.first));
  });
}

std::optional<Life> LocalLog::leader_life() const {
  const Peer* const leader = raft_ ? context_.peer(name_of(raft_->leader())) : nullptr;
  return leader != nullptr && leader->is_live() ? std::optional(leader->life) : std::nullopt;
}

const Peer* LocalLog::listed_with(raft::VoterId id) const {
  if (id == raft::VoterId::nobody) return nullptr;
  const Peer* found = nullptr;
  for (const Peer& one : context_.peers) {
    if (raft::VoterId{one.voter} != id || one.state == Peer::State::left) continue;
    if (found == nullptr || one.state == Peer::State::alive) found = &one;
  }
  return found;
}

std::string_view LocalLog::name_of(raft::VoterId id) const {
  if (id == context_.config.raft.self && raft_) return context_.config.self;
  if (const auto found = names_.find(id); found != names_.end()) return found->second;
  if (const Peer* const listed = listed_with(id)) return listed->name;
  if (!raft_) return {};
  const auto& logged = raft_->membership().names;
  const auto found = logged.find(id);
  return found == logged.end() ? std::string_view() : std::string_view(found->second);
}

/// Empty, and counted, if the voter is unknown or is this member with a disk that it has lost.
std::string_view LocalLog::route_to(raft::VoterId id) {
  const std::string_view name = name_of(id);
  if (!name.empty() && name != context_.config.self) return name;
  ++context_.counters.sends_without_name;
  return {};
}

// --- the core's effects ------------------------------------------------------------------------
void LocalLog::perform_effects() {
  for (raft::Effect& effect : raft_effects_.list()) {
    std::visit([this](auto& one) { perform(one); }, effect);
  }
  raft_effects_.clear();
  if (std::exchange(must_refuse_snapshot_, false)) input(&raft::Raft::on_snapshot_failed);
}

void LocalLog::perform(raft::Send& effect) {
  const std::string_view name = route_to(effect.to);
  if (name.empty()) return;
  const bool is_all_clear = leads() && has_all_clear();
  context_.send(name, RaftFrame{id_, context_.config.raft.self, effect.to,
                                std::move(effect.message), is_all_clear});
}

void LocalLog::perform(raft::SendChunk& effect) {
  const std::string_view name = route_to(effect.to);
  if (name.empty()) return;
  raft::InstallChunk head{.term = effect.term,
                          .snapshot = std::move(effect.snapshot),
                          .offset = effect.offset,
                          .round = effect.round,
                          .data = {}};
  context_.add(SendRaftChunk{.to = std::string(name),
                             .head = {id_, context_.config.raft.self, effect.to, std::move(head)},
                             .size = effect.size});
}

void LocalLog::perform(raft::Apply& effect) {
  for (raft::Index at = raft::next(std::max(delivered_, raft::previous(effect.first)));
       at <= effect.last; at = raft::next(at)) {
    const raft::Entry& entry = raft_->entry(at);
    if (entry.kind != raft::EntryKind::command) continue;
    context_.emit(Committed{
        .term = raft::number(entry.term), .index = raft::number(at), .command = entry.payload});
  }
  mark_delivered(effect.last);
}

/// Fetches may have taken the registry beyond the core's position. The core then asks again later.
void LocalLog::perform(raft::TakeSnapshot& effect) {
  must_refuse_snapshot_ = delivered_ > effect.last.index;
  snapshots_refused_ = must_refuse_snapshot_ ? snapshots_refused_ + 1 : 0;
  if (must_refuse_snapshot_) snapshot_refused_at_ = context_.now;
  if (!must_refuse_snapshot_) context_.add(std::move(effect));
}

bool LocalLog::must_await_core() const {
  constexpr std::size_t refusals_max = 64;
  if (snapshots_refused_ < refusals_max || !hears_leader() || raft_->store_failing()) return false;
  return context_.now < snapshot_refused_at_ + Timing::slow_store_max;
}

void LocalLog::perform(raft::RestoreSnapshot& effect) {
  snapshots_refused_ = 0;
  if (effect.snapshot.last.index <= delivered_) return;
  delivered_ = effect.snapshot.last.index;
  context_.add(GiveUpSnapshot{effect.snapshot});
}

void LocalLog::perform(raft::RoleChanged&) {
  if (!leads()) return listener_.on_not_leader();
  if (led_term_ == raft_->term()) return;
  led_term_ = raft_->term();
  term_start_ = raft_->last().index;
  ROLLCALL_CHECK(raft_->entry(term_start_).kind == raft::EntryKind::no_op);
  previous_term_ = raft_->term_at(raft::previous(term_start_)).value_or(raft::Term::none);
  listener_.on_elected();
}

void LocalLog::perform(raft::MembershipChanged& effect) {
  if (effect.settled == raft::Settled::appended) membership_at_ = effect.index;
  if (effect.settled != raft::Settled::committed) return;
  listener_.on_membership_committed();
}

}  // namespace rollcall::consensus
