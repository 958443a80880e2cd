// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>
#include <variant>

#include "embedded/runtime/agreement/agreement_loop.hpp"
#include "embedded/runtime/agreement/groups_conversion.hpp"
#include "protocol/registry/upgrade/previous_commands.hpp"
#include "system/io/process/clock.hpp"

/// What the agreement asks for, and what readers see of it.
namespace rollcall::runtime {
namespace {

std::string view_text(const View& view) {
  return "view " + std::to_string(view.number) + " (" + view.cause +
         "): " + std::to_string(view.members.size()) + " members, led by " +
         (view.leader.empty() ? "nobody" : view.leader);
}

}  // namespace

// --- What readers see ------------------------------------------------------------------------

/// Looks at changes while the registry is as it was right after each of them.
void AgreementLoop::note_changes(Instant now) {
  const member::AgreementFront::News news = front_.review(now, effects_, noted_);
  const auto read_again = [this] {
    board_.changes.call(nullptr);
    board_.positions.call_all();
  };
  if (news.must_read_again) calls_.emplace_back(read_again);
  if (news.is_current_again) pacer_.hurry();
  if (news.has_new_view || news.has_new_leader) announce(news);
  for (; noted_ < effects_.size(); ++noted_) {
    // A snapshot without this page may be taken before the effects are performed.
    if (const auto* const store = std::get_if<consensus::StoreHistory>(&effects_[noted_])) {
      engine_->store_history(store->page);
    }
    if (!front_.is_open()) continue;
    if (const auto* const changed = std::get_if<consensus::Changed>(&effects_[noted_])) {
      for (const registry::ViewDelta& delta : changed->changes) note_change(delta, now);
      for (const registry::Condemnation& one : changed->condemned) note_condemnation(one, now);
      for (const registry::Loss& loss : changed->losses) note_loss(loss, now);
      for (const registry::MemberName& one : changed->drained) note_drain(one);
    } else if (std::holds_alternative<consensus::Reset>(effects_[noted_])) {
      calls_.emplace_back(read_again);
    }
  }
}

void AgreementLoop::note_change(const registry::ViewDelta& delta, Instant now) {
  if (registry::upgrade::is_hidden(registry(), delta.group)) return;
  if (board_.notes.size() > 0) {
    if (auto note = trace_.on_change(delta, registry().find(delta.group), now)) {
      calls_.emplace_back([this, found = *std::move(note)] { board_.notes.call(found); });
    }
  }
  if (board_.positions.note(delta, registry().find(delta.group))) {
    calls_.emplace_back([this] { board_.positions.call_noted(); });
  }
  if (!board_.changes.wants(delta.group)) return;
  const std::shared_ptr<const ViewChange> change = to_public(delta, registry());
  calls_.emplace_back([this, change] { board_.changes.call(change); });
}

void AgreementLoop::note_drain(const registry::MemberName& member) {
  if (board_.positions.note(member)) calls_.emplace_back([this] { board_.positions.call_noted(); });
}

void AgreementLoop::note_condemnation(const registry::Condemnation& condemnation, Instant now) {
  if (auto note = trace_.on_condemned(condemnation, now)) {
    calls_.emplace_back([this, found = *std::move(note)] { board_.notes.call(found); });
  }
}

void AgreementLoop::note_loss(const registry::Loss& loss, Instant now) {
  board_.add_loss(loss);
  if (auto note = trace_.on_loss(loss, registry().cluster(), now)) {
    calls_.emplace_back([this, found = *std::move(note)] { board_.notes.call(found); });
  }
}

void AgreementLoop::announce(const member::AgreementFront::News& news) {
  const auto view = std::make_shared<const View>(to_public(registry().cluster().view()));
  const std::optional<ClusterLeader>& leader = front_.leader();
  board_.set_leader(leader);
  if (news.has_new_view) news_.push_back({EventType::view, view_text(*view), view});
  if (!news.has_new_leader) return;
  const char* const without_leader =
      news.has_new_view ? "the cluster has no leader" : "the cluster's leader is no longer known";
  news_.push_back({EventType::leader_changed,
                   leader ? leader->name + " leads the cluster" : without_leader,
                   leader ? view : nullptr});
  calls_.emplace_back([this, leader] { board_.leaders.call(leader); });
}

consensus::LogStatus AgreementLoop::status() const {
  return front_.status(engine_->status(), io::current_instant());
}

std::optional<Duration> AgreementLoop::stale_for() const {
  const Duration age = status().stale_for;
  return age < stale_forever ? std::optional(age) : std::nullopt;
}

std::optional<Error> AgreementLoop::stale_error() const {
  if (is_stopped_ || !front_.is_stale(io::current_instant())) return std::nullopt;
  const consensus::LogStatus current = status();
  if (current.leader.empty()) return std::nullopt;
  return member::stale_error(to_text(current.trouble ? current.trouble : current.unready));
}

/// A new watch has attended to its topic itself.
void AgreementLoop::attend_to_watches(Instant now) {
  if (checks_.size() > 0) engine_->attend(consensus::Topic::all);
  if (now < attend_at_) return;
  attend_at_ = now + consensus::Timing::attention_time / 4;
  for (const consensus::Topic topic : board_.changes.topics()) engine_->attend(topic);
  for (const consensus::Topic topic : board_.positions.topics()) engine_->attend(topic);
}

void AgreementLoop::publish(Instant now) {
  if (!pacer_.on_turn(front_.is_open(), now)) return;
  attend_to_watches(now);
  consensus::LogStatus of_log = engine_->status();
  std::optional<std::uint8_t> wanted;
  if (!is_between_logs_ && !is_stopped_) {
    wanted = front_.on_status(of_log, now, effects_);
    note_changes(now);
    if (!effects_.empty()) want_turn();
  }
  consensus::LogStatus current = front_.status(std::move(of_log), now);
  pacer_.on_published(current, front_.is_open(), agreement_.writes_wait_since(), now);
  if (pacer_.take_voter_search(now)) {
    std::vector<std::string> missed = member::missed_voters(current, peers_);
    if (!missed.empty()) hooks_.command(gossip::LookForCommand{std::move(missed)});
  }
  copies_.drop_unused(now);
  witness_.forget_ended(registry(), now);
  if (front_.is_open()) witness_.on_log(current.log);
  const consensus::LogId log = current.log;
  note_incidents(current, now);
  board_.set_status(std::move(current), now);
  publish_standing(log);
  answer_founders(now);
  if (!wanted) return;
  engine_->want_voters(*wanted);
  pacer_.expect_change(now);
}

/// The trace waits for a subscriber, which would otherwise miss the first leader.
void AgreementLoop::note_incidents(const consensus::LogStatus& status, Instant now) {
  if (board_.incidents.size() == 0 || is_closing_) return;
  for (member::Incident& one : incidents_.on_status(status, peers_, now)) {
    calls_.emplace_back([this, found = std::move(one)] { board_.incidents.call(found); });
  }
  board_.set_incident_totals(incidents_.totals());
}

void AgreementLoop::publish_standing(const consensus::LogId& log) {
  const LogEngine::Standing standing =
      member::with_agreement(engine_->standing(), setup_.config, log, agreement_);
  if (standing == standing_) return;
  standing_ = standing;
  hooks_.command(standing);
}

// --- Effects ---------------------------------------------------------------------------------

void AgreementLoop::perform(consensus::ProposeToLog& effect) {
  if (effect.term == 0) return engine_->propose(effect.token, std::move(effect.command));
  engine_->propose_as_leader(effect.token, std::move(effect.command), effect.term);
}

void AgreementLoop::perform(consensus::ReadFromLog& effect) {
  engine_->read(effect.token);
}

void AgreementLoop::perform(consensus::SendToMember& effect) {
  send(effect.to, std::move(effect.frame));
}

template <class Answer, class Result>
void AgreementLoop::answer(Waiting<Answer>& waiting, consensus::RequestToken token, Result result,
                           Priority priority) {
  const auto at = waiting.find(token);
  if (at == waiting.end()) return;
  answers_.push(priority,
                [done = std::move(at->second), result = std::move(result)] { done(result); });
  waiting.erase(at);
}

void AgreementLoop::perform(consensus::Answered& effect) {
  const auto at = results_.find(effect.token);
  if (at == results_.end()) return;
  if (effect.result) board_.add_write(io::current_instant() - at->second.begun);
  answers_.push(Priority::urgent,
                WriteAnswer{std::move(at->second.done), std::move(effect.result)});
  results_.erase(at);
}

void AgreementLoop::perform(consensus::ReadAnswered& effect) {
  answer(reads_, effect.token, effect.result, Priority::ordinary);
}

void AgreementLoop::perform(consensus::HeartbeatAnswered& effect) {
  answer(heartbeats_, effect.token, effect.result, Priority::urgent);
}

void AgreementLoop::perform(consensus::Changed&) {}  // note_changes() has seen to it

void AgreementLoop::perform(consensus::Reset&) {
  checks_.end_all();
}

/// Readers must not wait for who leads the log.
void AgreementLoop::perform(consensus::LeaderNews&) {
  pacer_.hurry();
}

void AgreementLoop::perform(consensus::BeginCheck& effect) {
  checks_.begin(effect.lease, effect.check, effect.host);
}

void AgreementLoop::perform(consensus::EndCheck& effect) {
  checks_.end(effect.lease);
}

void AgreementLoop::perform(consensus::LoadHistory& effect) {
  engine_->load_history(effect.upto, [this, effect](SharedBytes deltas) {
    const consensus::HistoryReply reply{effect.token, std::move(deltas)};
    effect.asker == self_ ? take_frame(self_, reply) : send(effect.asker, reply);
  });
}

void AgreementLoop::perform(consensus::BeginNewLife& effect) {
  AgreementNews& news = news_.emplace_back();
  news.type = EventType::protocol_warning;
  news.message =
      "the agreed view has removed this member, or contains a later start of a member with its "
      "name; it rejoins as if it had restarted";
  hooks_.command(gossip::BeginLifeCommand{front_.ended_life(), effect.boot_above});
}

}  // namespace rollcall::runtime
