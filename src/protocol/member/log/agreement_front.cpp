// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/agreement_front.hpp"

#include <algorithm>
#include <utility>

#include "protocol/member/mutants.hpp"

namespace rollcall::member {
namespace {

/// Whether the effect shows that the registry has all that was committed before this start.
bool proves_catching_up(const consensus::Agreement& agreement,
                        const consensus::AgreementEffect& effect) {
  if (const auto* const read = std::get_if<consensus::ReadAnswered>(&effect)) {
    return read->result.has_value();
  }
  if (const auto* const news = std::get_if<consensus::LeaderNews>(&effect)) {
    return news->leadership.is_leading && agreement.stopped_at() == never;
  }
  const auto* const write = std::get_if<consensus::Answered>(&effect);
  if (write == nullptr || !write->result) return false;
  // A refusal may have come from the copy, without a commit.
  const registry::Status status = write->result->status;
  return status == registry::Status::done || status == registry::Status::unchanged;
}

std::optional<ClusterLeader> cluster_leader_in(const registry::Group& cluster) {
  const registry::Member* const leader = cluster.leader();
  if (leader == nullptr) return std::nullopt;
  return ClusterLeader{std::string(leader->spec.id()), std::string(leader->spec.address()),
                       cluster.number(), cluster.term()};
}

bool is_same_leader(const std::optional<ClusterLeader>& a, const std::optional<ClusterLeader>& b) {
  if (!a || !b) return !a && !b;
  return a->name == b->name && a->address == b->address;
}

}  // namespace

void AgreementFront::on_peers(const consensus::Peers& peers) {
  const auto self = std::ranges::find(peers, self_, &consensus::Peer::name);
  own_life_ = self == peers.end() ? LifeId{} : self->life.id;
  outdated_ = self == peers.end() ? std::vector<std::string>() : self->outdated;
  cannot_apply_.clear();
  for (const consensus::Peer& peer : peers) {
    if (peer.is_live() && peer.cannot_apply) cannot_apply_.push_back(peer.name);
  }
}

std::optional<std::uint8_t> AgreementFront::on_status(const consensus::LogStatus& of_log,
                                                      Instant now,
                                                      consensus::AgreementEffects& effects) {
  gate_.on_status(of_log);
  agreement_->on_status(of_log, now, effects);
  is_log_current_ = of_log.stale_for < stale_forever;
  if (is_log_current_) current_at_ = now - of_log.stale_for;
  stale_guard_.on_status(status(of_log, now).stale_for, now);
  return voter_counts_.on_status(of_log, now, effects);
}

void AgreementFront::set_voters(consensus::RequestToken token, std::uint8_t wanted, Instant until,
                                Instant now, consensus::AgreementEffects& effects) {
  voter_counts_.start(token, wanted, until);
  agreement_->read(token, until, now, effects);
}

void AgreementFront::end_lease(const registry::Dismiss& dismiss, Instant now,
                               consensus::AgreementEffects& effects) {
  if (!ending_members_.insert(dismiss.member).second) return;
  const consensus::RequestToken token = next_token();
  ending_.emplace(token, dismiss.member);
  submit(token, dismiss, now + timeout_max, now, effects);
}

void AgreementFront::end_leases(std::vector<registry::MemberName> holders, Instant now,
                                consensus::AgreementEffects& effects) {
  if (holders.empty()) return;
  to_end_.push_front(std::move(holders));
  end_next_lease({*agreement_, now, effects});  // the first never waits
  end_waiting_leases({*agreement_, now, effects});
}

void AgreementFront::end_next_lease(const StaleGuard::Step& step) {
  std::vector<registry::MemberName> holders = std::move(to_end_.front());
  to_end_.pop_front();
  end_lease({std::move(holders.back()), registry::Dismiss::Reason::process_ended}, step.now,
            step.effects);
  holders.pop_back();
  if (!holders.empty()) to_end_.push_back(std::move(holders));
}

void AgreementFront::end_waiting_leases(const StaleGuard::Step& step) {
  while (!to_end_.empty() && ending_.size() < ending_max) end_next_lease(step);
}

AgreementFront::News AgreementFront::review(Instant now, consensus::AgreementEffects& effects,
                                            std::size_t first) {
  const StaleGuard::Step step{*agreement_, now, effects};
  const auto at = [&effects](std::size_t index) {
    return effects.begin() + static_cast<std::ptrdiff_t>(index);
  };
  const auto is_proof = [this](const auto& one) { return proves_catching_up(*agreement_, one); };
  if (std::any_of(at(first), effects.end(), is_proof)) gate_.on_proof(now);
  ask_for_proof(step);
  const bool was_stale = is_stale(now);
  std::size_t kept = first;
  for (std::size_t next = first; next < effects.size(); ++next) {
    consensus::AgreementEffect effect = std::move(effects[next]);  // consume() may add effects
    if (!consume(effect, step)) effects[kept++] = std::move(effect);
  }
  effects.erase(at(kept), effects.end());
  News news = take_news();
  news.is_current_again = was_stale && !is_stale(now);
  return news;
}

/// It waits until a read can succeed, so that a member without a log can sleep. A read from etcd
/// needs no leader.
void AgreementFront::ask_for_proof(const StaleGuard::Step& step) {
  if (gate_.has_caught_up() || proof_) return;
  if (agreement_->leadership().leader.empty() && !is_log_current_) return;
  agreement_->read(proof_.emplace(next_token()), step.now + timeout_max, step.now, step.effects);
}

bool AgreementFront::consume(const consensus::AgreementEffect& effect,
                             const StaleGuard::Step& step) {
  if (const auto* const read = std::get_if<consensus::ReadAnswered>(&effect)) {
    if (read->token != proof_) {
      return stale_guard_.consume(*read, step) || voter_counts_.consume(*read, step.effects);
    }
    proof_.reset();
    return true;
  }
  if (const auto* const answer = std::get_if<consensus::Answered>(&effect)) {
    const auto ended = ending_.extract(answer->token);
    if (ended.empty()) return false;
    ending_members_.erase(ended.mapped());
    end_waiting_leases(step);
    return true;
  }
  if (std::holds_alternative<consensus::BeginNewLife>(effect)) {
    return own_life_.is_nobody() || std::exchange(ended_life_, own_life_) == own_life_;
  }
  if (std::holds_alternative<consensus::Changed>(effect) ||
      std::holds_alternative<consensus::Reset>(effect)) {
    gate_.on_change();
  }
  return false;
}

AgreementFront::News AgreementFront::take_news() {
  News news{.must_read_again = gate_.take_invalidation()};
  const registry::Group& cluster = agreement_->registry().cluster();
  const bool may_announce = is_open() && (leader_ || !is_leader_outdated());
  const std::uint64_t view = may_announce ? cluster.number() : 0;
  if (std::exchange(announced_view_, view) == view) return news;
  const auto before =
      std::exchange(leader_, may_announce ? cluster_leader_in(cluster) : std::nullopt);
  news.has_new_view = may_announce;
  news.has_new_leader = !is_same_leader(before, leader_);
  return news;
}

/// A member can catch up with a view that its own earlier life leads, because the others may not
/// have noticed its restart yet.
bool AgreementFront::is_leader_outdated() const {
  const registry::Member* const leader = agreement_->registry().cluster().leader();
  return leader != nullptr && leader->spec.id() == self_ && leader->spec.life().id != own_life_;
}

consensus::LogStatus AgreementFront::status(consensus::LogStatus of_log, Instant now) const {
  using Kind = consensus::Reason::Kind;
  gate_.amend(of_log, now);
  of_log.cannot_apply = cannot_apply_;
  of_log.outdated_absent = outdated_;
  of_log.stale_for = stale_guard_.corrected(of_log.stale_for, now);
  of_log.leases = agreement_->leases();
  if (is_open()) {
    of_log.usage = agreement_->registry().usage();
    of_log.registry_version = agreement_->registry().has_version_7() ? 7 : 6;
  }
  if (!of_log.unready && is_leader_outdated()) of_log.unready = {Kind::led_before_restart};
  // A member can be up to date while its own proposals are lost, or while nothing is committed.
  const bool is_stuck = agreement_->writes_wait_since() <= now - consensus::Timing::stale_max;
  if (is_stuck && !of_log.trouble) of_log.trouble = {Kind::writes_wait};
  if (is_stuck && !of_log.unready && !of_log.log.is_nobody()) of_log.unready = of_log.trouble;
  if (const std::string trouble = agreement_->trouble(); !trouble.empty()) {
    of_log.trouble = {Kind::engine_error,
                      of_log.trouble ? to_text(of_log.trouble) + "; " + trouble : trouble};
  }
  // The log goes on, and knows nothing of a registry that has stopped.
  if (const Instant stopped = agreement_->stopped_at(); stopped != never) {
    of_log.stale_for = std::max(of_log.stale_for, now - stopped);
    of_log.unready = of_log.trouble;
  }
  if (is_mutant(Mutant::stays_ready) && is_open()) of_log.unready = {};
  return of_log;
}

}  // namespace rollcall::member
