// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/agreement.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/check.hpp"
#include "protocol/consensus/coordinator/agreement_state.hpp"
#include "protocol/consensus/coordinator/leader_choice.hpp"
#include "protocol/consensus/mutants.hpp"
#include "protocol/registry/upgrade/previous_request.hpp"

namespace rollcall::consensus {

std::string_view to_text(RequestFailure failure) {
  switch (failure) {
    case RequestFailure::no_leader:
      return "no-leader";
    case RequestFailure::timeout:
      return "timeout";
    case RequestFailure::overloaded:
      return "overloaded";
    case RequestFailure::too_large:
      return "too-large";
  }
  ROLLCALL_CHECK(false);
}

Agreement::State::State(const AgreementConfig& config, Instant now)
    : self_(config.self),
      cluster_(config.cluster),
      now_(now),
      registry_(config.cluster),
      requests_(config),
      reads_(config),
      heartbeats_(config),
      evictions_(config),
      picture_(config.self, Timing::absent_after),
      reports_(config),
      keeper_(config),
      checks_(config.self),
      archive_(config),
      shards_(config),
      version_(config) {
  ROLLCALL_CHECK(config.observers >= 1);
  ROLLCALL_CHECK(Timing::report_interval < config.cut.report_lifetime);
  ROLLCALL_CHECK(config.propose_again > Duration::zero());
}

void Agreement::State::set_now(Instant now) {
  ROLLCALL_CHECK(now >= now_);
  // A missed deadline means that the process was paused, and that heartbeats may be unread. The
  // pause may have begun right after the last input.
  constexpr Duration lateness_min = registry::LeaseKeeper::lateness_min;
  if (now - now_ > lateness_min && next_deadline() < now - lateness_min) {
    evictions_.on_paused(now - now_, now);
  }
  now_ = now;
}

void Agreement::State::on_peers(const Peers& peers, AgreementEffects& effects) {
  picture_.set_peers(peers, now_);
  on_picture(at(effects));
}

void Agreement::State::on_picture(const Moment& moment) {
  if (reports_.on_picture(picture_, now_)) send_report(moment);
  version_.on_picture(picture_, moment);
  keeper_.on_picture(picture_, moment);
  tell_if_removed(moment);
  update_archive(moment);
}

void Agreement::State::update_archive(const Moment& moment) {
  archive_.on_picture(picture_, moment);
  archive_.shorten(registry_.history(), moment);
}

void Agreement::State::on_status(const LogStatus& status, AgreementEffects& effects) {
  if (status.engine == "raft" && archive_.on_status(status)) {
    update_archive(at(effects));
  }
}

void Agreement::State::recall(RequestToken token, const std::string& group, std::uint64_t after,
                              Instant until, AgreementEffects& effects) {
  const registry::Group* const found = registry_.find(group);
  const std::uint64_t wanted = found == nullptr ? after : std::max(after, found->number());
  archive_.recall(token, {.group = group, .after = after, .wanted = wanted}, until, at(effects));
}

void Agreement::State::send_report(const Moment& moment) {
  if (leads()) return keeper_.on_report(self_, reports_.report(), picture_, moment);
  if (!moment.has_leader() || leadership_.leader == self_) return;
  moment.effects.emplace_back(SendToMember{.to = leadership_.leader, .frame = reports_.report()});
}

void Agreement::State::tell_if_removed(const Moment& moment) {
  const Life* const life = picture_.own_life();
  if (life == nullptr || told_ == *life) return;
  const Life* const later = later_life(*life);
  if (later == nullptr) return;
  told_ = *life;
  moment.effects.emplace_back(BeginNewLife{.boot_above = later->boot});
}

/// The one that keeps this member's own out of the view. One that is in the view counts only when
/// nobody has been heard of it for long: else it is another process, and the name is its.
const Life* Agreement::State::later_life(const Life& own) const {
  if (registry_.is_removed(self_, own)) return registry_.removed_life(self_);
  const auto absent = std::ranges::find(picture_.failed(), self_, &ClusterPicture::Named::name);
  return absent == picture_.failed().end() || absent->life == own ? nullptr : &absent->life;
}

void Agreement::State::on_frame(const std::string& from, const Frame& frame,
                                AgreementEffects& effects) {
  const Moment moment = at(effects);
  if (const auto* const renew = std::get_if<Renew>(&frame)) {
    heartbeats_.on_renew(from, *renew, evictions_.keeper(), moment);
  } else if (const auto* const reply = std::get_if<RenewReply>(&frame)) {
    heartbeats_.on_reply(*reply, moment);
  } else if (const auto* const report = std::get_if<CutReport>(&frame)) {
    keeper_.on_report(from, *report, picture_, moment);
  } else if (const auto* const failed = std::get_if<CheckFailed>(&frame)) {
    if (is_failed_check(from, failed->lease)) evictions_.on_check_failed(failed->lease, moment);
  } else if (const auto* const request = std::get_if<HistoryRequest>(&frame)) {
    archive_.on_request(from, *request, moment);
  } else if (const auto* const page = std::get_if<HistoryReply>(&frame)) {
    archive_.on_reply(from, *page, moment);
  }
}

/// Only the responsible member's verdict counts, and only upon the lease that is there.
bool Agreement::State::is_failed_check(const std::string& from,
                                       const registry::LeaseName& lease) const {
  const registry::Group* const group = registry_.find(lease.group);
  const registry::Member* const member = group == nullptr ? nullptr : group->find(lease.id);
  return member != nullptr && lease.group != registry::cluster_group &&
         member->granted == lease.granted && member->spec.has_check() &&
         registry_.responsible(lease.group, lease.id, member->spec.check()) == from;
}

void Agreement::State::on_check_failed(const registry::LeaseName& lease,
                                       AgreementEffects& effects) {
  if (!checks_.is_mine(lease) || !checks_.accept_failure(lease, now_)) return;
  const Moment moment = at(effects);
  if (leads()) return evictions_.on_check_failed(lease, moment);
  if (!moment.has_leader() || leadership_.leader == self_) return;
  effects.emplace_back(
      SendToMember{.to = leadership_.leader, .frame = CheckFailed{.lease = lease}});
}

void Agreement::State::submit(RequestToken token, registry::Action action, Instant until,
                              AgreementEffects& effects) {
  if (auto* const dismiss = std::get_if<registry::Dismiss>(&action)) {
    registry::MemberName& name = dismiss->member;
    if (is_mutant(LeaseMutant::releases_by_id)) name.incarnation = 0;
    const bool is_of_cluster = name.group == registry::cluster_group;
    const registry::Member* const member = registry_.find_member(name);
    if (is_of_cluster ? member == nullptr : registry_.has_ended(name)) {
      effects.emplace_back(Answered{.token = token, .result = registry_.missing(name)});
      return;
    }
    if (is_of_cluster) action = removal_from_cluster(*member);
  }
  requests_.submit(token, std::move(action), until, at(effects));
}

registry::ChangeCluster Agreement::State::removal_from_cluster(
    const registry::Member& member) const {
  registry::ChangeCluster change;
  change.removed.push_back(
      {std::string(member.spec.id()), member.spec.life(), registry::Cause::removed});
  change.leader = leader_after(change, registry_.cluster(), picture_);
  return change;
}

void Agreement::State::read(RequestToken token, Instant until, AgreementEffects& effects) {
  reads_.read(token, until, at(effects));
}

void Agreement::State::heartbeat(RequestToken token, registry::MemberName member, Instant until,
                                 AgreementEffects& effects) {
  heartbeats_.heartbeat(token, std::move(member), until, evictions_.keeper(), at(effects));
}

void Agreement::State::on_deadline(AgreementEffects& effects) {
  const Moment moment = at(effects);
  requests_.on_deadline(moment);
  reads_.on_deadline(moment);
  heartbeats_.on_deadline(evictions_.keeper(), moment);
  evictions_.on_deadline(moment);
  archive_.on_deadline(moment);
  shards_.on_deadline(moment);
  version_.on_deadline(moment);
  if (picture_.next_deadline() <= now_) {
    picture_.on_deadline(now_);
    on_picture(moment);
  }
  if (reports_.on_deadline(now_)) send_report(moment);
  keeper_.on_deadline(picture_, moment);
}

Instant Agreement::State::next_deadline() const {
  return std::min({requests_.next_deadline(), reads_.next_deadline(), heartbeats_.next_deadline(),
                   evictions_.next_deadline(now_), picture_.next_deadline(),
                   reports_.next_deadline(), keeper_.next_deadline(), archive_.next_deadline(),
                   shards_.next_deadline(), version_.next_deadline(now_)});
}

std::string Agreement::State::trouble() const {
  std::string all = trouble_;
  for (const std::string& one : {picture_.trouble(), keeper_.trouble()}) {
    if (!all.empty() && !one.empty()) all += ' ';
    all += one;
  }
  return all;
}

void Agreement::State::check_invariants() const {
  registry_.check_invariants();
  ROLLCALL_CHECK(registry_.index() <= applied_);
  ROLLCALL_CHECK(evictions_.next_deadline(now_) == never || leads());
  requests_.check_invariants();
  reads_.check_invariants();
  heartbeats_.check_invariants();
  evictions_.check_invariants();
  picture_.check_invariants();
  keeper_.check_invariants();
  checks_.check_invariants(registry_);
}

Agreement::Agreement(const AgreementConfig& config, Instant now)
    : state_(std::make_unique<State>(config, now)) {}
Agreement::~Agreement() = default;
Agreement::Agreement(Agreement&&) noexcept = default;
Agreement& Agreement::operator=(Agreement&&) noexcept = default;

void Agreement::on_log(LogEvent event, Instant now, AgreementEffects& effects) {
  state_->set_now(now);
  std::visit([&](auto& one) { state_->on(one, effects); }, event);
}
void Agreement::on_peers(const Peers& peers, Instant now, AgreementEffects& effects) {
  state_->set_now(now);
  state_->on_peers(peers, effects);
}
void Agreement::on_frame(const std::string& from, const Frame& frame, Instant now,
                         AgreementEffects& effects) {
  state_->set_now(now);
  state_->on_frame(from, frame, effects);
}
void Agreement::on_check_failed(const registry::LeaseName& lease, Instant now,
                                AgreementEffects& effects) {
  state_->set_now(now);
  state_->on_check_failed(lease, effects);
}

void Agreement::submit(RequestToken token, registry::Action action, Instant until, Instant now,
                       AgreementEffects& effects) {
  state_->set_now(now);
  state_->submit(token, std::move(action), until, effects);
}
bool Agreement::must_read_before(const registry::Action& action) const {
  const auto* const dismiss = std::get_if<registry::Dismiss>(&action);
  if (dismiss != nullptr && dismiss->member.group == registry::cluster_group) {
    return registry().find_member(dismiss->member) == nullptr;
  }
  return registry::upgrade::must_read_before(action, registry());
}
void Agreement::report_lapse(const registry::MemberName& holder, Instant now,
                             AgreementEffects& effects) {
  submit(own_request, registry::ReportLapse{holder}, now + std::chrono::minutes(1), now, effects);
}
void Agreement::submit_leader(RequestToken token, const std::string& name, Instant until,
                              Instant now, AgreementEffects& effects) {
  ROLLCALL_CHECK(why_not_leader(name).empty());
  state_->set_now(now);
  state_->submit(token, registry::ChangeCluster{.removed = {}, .joined = {}, .leader = name}, until,
                 effects);
}

std::string Agreement::why_not_leader(const std::string& name) const {
  return consensus::why_not_leader(name, state_->picture());
}

void Agreement::read(RequestToken token, Instant until, Instant now, AgreementEffects& effects) {
  state_->set_now(now);
  state_->read(token, until, effects);
}
void Agreement::on_status(const LogStatus& status, Instant now, AgreementEffects& effects) {
  state_->set_now(now);
  state_->on_status(status, effects);
}

void Agreement::recall(RequestToken token, const ChangesWanted& wanted, Instant until, Instant now,
                       AgreementEffects& effects) {
  state_->set_now(now);
  state_->recall(token, wanted.group, wanted.after, until, effects);
}

std::span<const registry::History> Agreement::recalled() const {
  return state_->archive().recalled();
}

void Agreement::heartbeat(RequestToken token, registry::MemberName member, Instant until,
                          Instant now, AgreementEffects& effects) {
  state_->set_now(now);
  state_->heartbeat(token, std::move(member), until, effects);
}

void Agreement::on_deadline(Instant now, AgreementEffects& effects) {
  state_->set_now(now);
  state_->on_deadline(effects);
}
Instant Agreement::next_deadline() const {
  return state_->next_deadline();
}
Instant Agreement::writes_wait_since() const {
  return state_->writes_wait_since();
}
Instant Agreement::requests_wait_since() const {
  return std::min(writes_wait_since(), state_->renewals_wait_since());
}

Instant Agreement::stopped_at() const {
  return state_->stopped_at();
}

void Agreement::set_wall_clock(Instant now, WallTime wall_time) {
  state_->set_wall_clock(now, wall_time);
}

Instant Agreement::stuck_since(const std::string& group, std::uint64_t worker) const {
  return state_->shards().stuck_since(group, worker);
}

std::size_t Agreement::leases() const {
  return state_->leases();
}

const registry::Registry& Agreement::registry() const {
  return state_->registry();
}
const Leadership& Agreement::leadership() const {
  return state_->leadership();
}
bool Agreement::is_current(const ProposeToLog& proposal) const {
  return proposal.term == 0 || (leadership().is_leading && leadership().term == proposal.term);
}
std::string Agreement::trouble() const {
  return state_->trouble();
}
void Agreement::check_invariants() const {
  state_->check_invariants();
}

}  // namespace rollcall::consensus
