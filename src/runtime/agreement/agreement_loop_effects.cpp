// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>
#include <variant>

#include "io/system/clock.hpp"
#include "runtime/agreement/agreement_loop.hpp"
#include "runtime/agreement/groups_conversion.hpp"

/// What the agreement asks for, and what readers see of it.
namespace rollcall::runtime {
namespace {

/// The address of the cluster's leader, as it was agreed upon.
std::string address_of_leader(const registry::Registry& registry) {
  const registry::Member* const leader = registry.cluster().leader();
  return leader == nullptr ? std::string() : leader->spec.address;
}

bool is_same(const std::optional<ClusterLeader>& a, const std::optional<ClusterLeader>& b) {
  if (a.has_value() != b.has_value()) return false;
  return !a || (a->name == b->name && a->address == b->address);
}

std::string view_text(const View& view) {
  return "view " + std::to_string(view.number) + " (" + view.cause +
         "): " + std::to_string(view.members.size()) + " members, led by " +
         (view.leader.empty() ? "nobody" : view.leader);
}

}  // namespace

// --- What readers see ------------------------------------------------------------------------

/// Looks at changes while the registry is as it was right after each of them.
void AgreementLoop::note_changes() {
  for (; noted_ < effects_.size(); ++noted_) {
    if (const auto* const changed = std::get_if<consensus::Changed>(&effects_[noted_])) {
      for (const registry::ViewDelta& delta : changed->changes) note_change(delta);
    } else if (std::holds_alternative<consensus::Reset>(effects_[noted_])) {
      calls_.emplace_back([this] { board_.changes.call(nullptr); });
      const registry::Group& cluster = registry().cluster();
      if (cluster.number() > 0) {
        note_view(std::make_shared<const View>(to_public(cluster.view())));
      }
    }
  }
}

void AgreementLoop::note_change(const registry::ViewDelta& delta) {
  const bool is_cluster = delta.group == registry::cluster_group;
  const bool is_wanted = board_.changes.wants(delta.group);
  if (!is_cluster && !is_wanted) return;
  const std::shared_ptr<const ViewChange> change = to_public(delta, registry());
  if (is_cluster) note_view(std::shared_ptr<const View>(change, &change->view));
  if (is_wanted) calls_.emplace_back([this, change] { board_.changes.call(change); });
}

void AgreementLoop::note_view(const std::shared_ptr<const View>& view) {
  // Stored views may have been replaced long ago; publish() tells the present one.
  if (!has_told_caught_up_ || (!leader_ && why_leader_is_outdated())) return;
  if (std::exchange(told_view_, view->number) != view->number) {
    news_.push_back({EventType::view, view_text(*view), view});
  }
  note_leader(view);
}

consensus::Reason AgreementLoop::why_leader_is_outdated() const {
  return member::why_leader_is_outdated(registry().cluster(), self_, own_life_);
}

void AgreementLoop::note_leader(const std::shared_ptr<const View>& view) {
  std::optional<ClusterLeader> leader;
  if (!view->leader.empty()) {
    leader = {.name = view->leader,
              .address = address_of_leader(registry()),
              .view = view->number,
              .term = view->term};
  }
  board_.set_leader(leader);
  const bool is_other = !is_same(leader_, leader);
  leader_ = leader;
  if (!is_other) return;
  news_.push_back({EventType::leader_changed,
                   leader ? leader->name + " leads the cluster" : "the cluster has no leader",
                   leader ? view : nullptr});
  calls_.emplace_back([this, leader] { board_.leaders.call(leader); });
}

consensus::LogStatus AgreementLoop::status() const {
  consensus::LogStatus status = engine_->status();
  status.leases = agreement_.leases();
  if (!status.unready) status.unready = why_leader_is_outdated();
  const std::string trouble = agreement_.trouble();
  if (!trouble.empty()) {
    status.trouble = {consensus::Reason::Kind::engine_error,
                      status.trouble ? to_text(status.trouble) + "; " + trouble : trouble};
  }
  return status;
}

bool AgreementLoop::has_caught_up() const {
  return !is_between_logs_ && engine_->status().stale_for < stale_forever;
}

/// What is wrong can be right again in a moment; the longer it lasts, the less often it is looked
/// at.
Duration AgreementLoop::refresh_after(const consensus::LogStatus& current) {
  std::array complaint{current.trouble, current.unready, current.voters_lack};
  const bool is_new = complaint != complaint_;
  complaint_ = std::move(complaint);
  if (has_told_caught_up_ && complaint_ == decltype(complaint_)())
    return rest_interval + idle_slack;
  const Duration longest =
      !current.voters_lack ? rest_interval : consensus::Timing::voter_search_interval;
  refresh_ = is_new ? refresh_interval : std::min(2 * refresh_, longest);
  return refresh_;
}

/// That this member has caught up is told at once: readers already have what it caught up with, and
/// would be told that it may be missing.
void AgreementLoop::publish(Instant now) {
  const bool catches_up = !has_told_caught_up_ && has_caught_up();
  if (!catches_up && published_ != Instant{} && now - published_ < publish_interval) {
    publish_due_ = published_ + publish_interval + (is_idle_ ? idle_slack : Duration());
    return;
  }
  published_ = now;
  is_idle_ = true;
  has_told_caught_up_ = has_caught_up();
  consensus::LogStatus current = status();
  publish_due_ = now + refresh_after(current);
  look_for_voters(current, now);
  const registry::Group& cluster = registry().cluster();
  witness_.forget_ended(registry());
  if (has_told_caught_up_) witness_.on_log(current.log);
  if (has_told_caught_up_ && (catches_up || !leader_) && cluster.number() > 0) {
    note_view(std::make_shared<const View>(to_public(cluster.view())));
  }
  const consensus::LogId log = current.log;
  board_.set_status(std::move(current), now);
  publish_standing(log);
}

void AgreementLoop::look_for_voters(const consensus::LogStatus& current, Instant now) {
  if (now - looked_ < consensus::Timing::voter_search_interval) return;
  looked_ = now;
  std::vector<std::string> missed = member::missed_voters(current, peers_);
  if (!missed.empty()) hooks_.command(core::LookForCommand{std::move(missed)});
}

void AgreementLoop::publish_standing(const consensus::LogId& log) {
  const LogEngine::Standing standing =
      member::with_agreement(engine_->standing(), setup_.config, log, registry());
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
void AgreementLoop::answer(Waiting<Answer>& waiting, consensus::RequestToken token, Result result) {
  const auto at = waiting.find(token);
  if (at == waiting.end()) return;
  calls_.emplace_back([done = std::move(at->second), result = std::move(result)] { done(result); });
  waiting.erase(at);
}

void AgreementLoop::perform(consensus::Answered& effect) {
  answer(results_, effect.token, std::move(effect.result));
}

void AgreementLoop::perform(consensus::ReadAnswered& effect) {
  answer(reads_, effect.token, effect.result);
}

void AgreementLoop::perform(consensus::HeartbeatAnswered& effect) {
  answer(heartbeats_, effect.token, effect.result);
}

void AgreementLoop::perform(consensus::Changed&) {}  // note_changes() has seen to it

void AgreementLoop::perform(consensus::Reset&) {
  checks_.end_all();
}

/// Readers must not wait for who leads the log.
void AgreementLoop::perform(consensus::LeaderNews&) {
  published_ = Instant{};
}

void AgreementLoop::perform(consensus::BeginCheck& effect) {
  checks_.begin(effect.lease, effect.check);
}

void AgreementLoop::perform(consensus::EndCheck& effect) {
  checks_.end(effect.lease);
}

void AgreementLoop::perform(consensus::BeginNewLife& effect) {
  const auto self = std::ranges::find(peers_, self_, &consensus::Peer::name);
  if (self == peers_.end() || self->life.id == ended_life_) return;
  ended_life_ = self->life.id;
  AgreementNews& news = news_.emplace_back();
  news.type = EventType::protocol_warning;
  news.message =
      "the agreed view has removed this member, or contains a later start of a member with its "
      "name; it rejoins as if it had restarted";
  hooks_.command(core::BeginLifeCommand{ended_life_, effect.boot_above});
}

}  // namespace rollcall::runtime
