// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/heartbeats.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.hpp"
#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {
namespace {

bool has_lease(const registry::Member* member) {
  return member != nullptr && member->spec.ttl() > Duration::zero();
}

bool must_run_out(const registry::Registry& registry, const std::string& group,
                  const registry::Member& member) {
  return registry.find(group)->must_run_out(member);
}

/// On the leader. The lease of another incarnation is not touched.
registry::Heartbeat note_heartbeat(const registry::MemberName& holder,
                                   registry::LeaseKeeper& keeper, const Moment& moment) {
  const registry::Member* const member = moment.registry.find_member(holder);
  if (!has_lease(member)) return registry::Heartbeat::no_such_lease;
  if (must_run_out(moment.registry, holder.group, *member)) return registry::Heartbeat::expiring;
  return keeper.on_heartbeat(holder.group, holder.id, moment.now);
}

/// By a registry that has all that was committed when the heartbeat came. Who lost its lease or
/// was drained has renewed nothing, and whose lease had not been applied yet must be noted once
/// more.
registry::Heartbeat confirmed(registry::Heartbeat noted, const registry::MemberName& holder,
                              const registry::Registry& registry) {
  using registry::Heartbeat;
  const registry::Member* const member = registry.find_member(holder);
  if (noted == Heartbeat::no_such_lease && has_lease(member)) return Heartbeat::not_leading;
  if (noted != Heartbeat::renewed) return noted;
  if (!has_lease(member)) return Heartbeat::no_such_lease;
  return must_run_out(registry, holder.group, *member) ? Heartbeat::expiring : noted;
}

}  // namespace

void LeaseHeartbeats::heartbeat(RequestToken token, registry::MemberName member, Instant until,
                                registry::LeaseKeeper& keeper, const Moment& moment) {
  if (open_.size() >= count_max_) {
    moment.effects.emplace_back(
        HeartbeatAnswered{.token = token, .result = std::unexpected(RequestFailure::overloaded)});
    return;
  }
  if (moment.is_leading && is_mutant(Mutant::heartbeat_unconfirmed)) {
    const auto outcome = keeper.on_heartbeat(member.group, member.id, moment.now);
    moment.effects.emplace_back(HeartbeatAnswered{.token = token, .result = outcome});
    return;
  }
  if (is_mutant(LeaseMutant::renews_by_id)) member.incarnation = 0;
  if (moment.registry.has_ended(member)) {
    moment.effects.emplace_back(
        HeartbeatAnswered{.token = token, .result = registry::Heartbeat::no_such_lease});
    return;
  }
  const Number number = ++last_number_;
  ends_.set(number, until);
  Open& open = open_[number];
  open.token = token;
  open.added = moment.now;
  open.holder = std::move(member);
  try_one(number, open, keeper, moment);
}

void LeaseHeartbeats::try_one(Number number, Open& open, registry::LeaseKeeper& keeper,
                              const Moment& moment) {
  retries_.remove(number);
  if (moment.is_leading) {
    const auto outcome = note_heartbeat(open.holder, keeper, moment);
    open.was_sent = true;
    return gather({.member = {}, .token = number, .holder = open.holder, .outcome = outcome},
                  moment);
  }
  // This member, about to lead, cannot take it yet; on_leadership() tells when it can.
  if (!moment.has_leader() || moment.leadership.leader == self_) return;
  open.was_sent = true;
  retries_.set(number, moment.now + silence_);
  Renew renew{.token = number,
              .group = open.holder.group,
              .id = open.holder.id,
              .incarnation = open.holder.incarnation};
  moment.effects.emplace_back(
      SendToMember{.to = moment.leadership.leader, .frame = std::move(renew)});
}

void LeaseHeartbeats::finish(Number number,
                             std::expected<registry::Heartbeat, RequestFailure> result,
                             const Moment& moment) {
  const auto at = open_.find(number);
  if (at == open_.end()) return;
  moment.effects.emplace_back(HeartbeatAnswered{.token = at->second.token, .result = result});
  ends_.remove(number);
  retries_.remove(number);
  open_.erase(at);
}

void LeaseHeartbeats::retry_later(Number number, const Moment& moment) {
  const auto at = open_.find(number);
  if (at == open_.end()) return;
  at->second.retry = next_retry(at->second.retry);
  retries_.set(number, moment.now + at->second.retry);
}

void LeaseHeartbeats::on_renew(const std::string& from, const Renew& renew,
                               registry::LeaseKeeper& keeper, const Moment& moment) {
  if (!moment.is_leading) {
    moment.effects.emplace_back(SendToMember{
        .to = from,
        .frame = RenewReply{.token = renew.token, .outcome = registry::Heartbeat::not_leading}});
    return;
  }
  std::size_t waiting = gathering_.size();
  for (const Round& round : rounds_) waiting += round.noted.size();
  if (waiting >= 4 * count_max_) return;
  registry::MemberName holder{renew.group, renew.id, renew.incarnation};
  const auto outcome = note_heartbeat(holder, keeper, moment);
  if (is_mutant(Mutant::heartbeat_unconfirmed)) {
    moment.effects.emplace_back(
        SendToMember{.to = from, .frame = RenewReply{.token = renew.token, .outcome = outcome}});
    return;
  }
  gather({.member = from, .token = renew.token, .holder = std::move(holder), .outcome = outcome},
         moment);
}

void LeaseHeartbeats::gather(Noted noted, const Moment& moment) {
  if (gathering_.empty()) gathered_at_ = never;
  if (gathered_at_ > moment.now) {
    const registry::Member* const member = moment.registry.find_member(noted.holder);
    const Duration ttl = member == nullptr ? Duration() : member->spec.ttl();
    gathered_at_ =
        std::min(gathered_at_, moment.now + pace_.delay_for(noted.member, ttl, moment.now));
  }
  gathering_.push_back(std::move(noted));
  confirm(moment);
}

void LeaseHeartbeats::on_reply(const RenewReply& reply, const Moment& moment) {
  if (reply.outcome == registry::Heartbeat::not_leading) {
    retry_later(reply.token, moment);
  } else {
    finish(reply.token, reply.outcome, moment);
  }
}

Instant LeaseHeartbeats::confirm_at() const {
  if (gathering_.empty() || rounds_.size() >= Timing::reads_overlapping_max) return never;
  const Instant due = std::max(gathered_at_, confirm_from_);
  return rounds_.empty() ? due : std::max(due, rounds_.back().asked + Timing::read_overlap_after);
}

void LeaseHeartbeats::confirm(const Moment& moment) {
  if (moment.now < confirm_at()) return;
  // A lone client that renews one lease after another is not held up.
  constexpr std::size_t many_members = 5000;
  if (gathering_.size() > 1 && moment.registry.member_count() >= many_members) {
    confirm_from_ = moment.now + Timing::renewal_gathering;
  }
  const ReadToken read = read_token(++last_attempt_, ReadOwner::heartbeats);
  rounds_.push_back({.read = read, .asked = moment.now, .noted = std::exchange(gathering_, {})});
  moment.effects.emplace_back(ReadFromLog{read});
}

std::vector<LeaseHeartbeats::Noted> LeaseHeartbeats::take_rounds(
    std::vector<Round>::iterator last) {
  std::vector<Noted> noted = std::move(rounds_.front().noted);
  for (auto next = rounds_.begin(); next != last;) {
    std::ranges::move((++next)->noted, std::back_inserter(noted));
  }
  rounds_.erase(rounds_.begin(), std::next(last));
  return noted;
}

void LeaseHeartbeats::on_ready(ReadToken token, const Moment& moment) {
  const auto round = std::ranges::find(rounds_, token, &Round::read);
  if (round == rounds_.end()) return;
  read_retry_ = {};
  for (Noted& one : take_rounds(round)) answer(std::move(one), moment);
  confirm(moment);
}

void LeaseHeartbeats::answer(Noted noted, const Moment& moment) {
  pace_.on_answered(noted.member, moment.now);
  const RenewReply reply{.token = noted.token,
                         .outcome = confirmed(noted.outcome, noted.holder, moment.registry)};
  if (noted.member.empty()) return on_reply(reply, moment);
  moment.effects.emplace_back(SendToMember{.to = std::move(noted.member), .frame = reply});
}

void LeaseHeartbeats::on_failed(ReadToken token, LogRefusal why, const Moment& moment) {
  const auto round = std::ranges::find(rounds_, token, &Round::read);
  if (round == rounds_.end()) return;
  if (why != LogRefusal::overloaded) return forget_noted(moment);
  std::ranges::move(round->noted, std::back_inserter(gathering_));
  rounds_.erase(round);
  read_retry_ = next_retry(read_retry_);
  gathered_at_ = confirm_from_ = moment.now + read_retry_;
}

void LeaseHeartbeats::forget_noted(const Moment& moment) {
  std::vector<Noted> lost;
  if (!rounds_.empty()) lost = take_rounds(std::prev(rounds_.end()));
  std::ranges::move(std::exchange(gathering_, {}), std::back_inserter(lost));
  for (Noted& one : lost) {
    if (one.member.empty()) {
      retry_later(one.token, moment);
      continue;
    }
    const RenewReply reply{.token = one.token, .outcome = registry::Heartbeat::not_leading};
    moment.effects.emplace_back(SendToMember{.to = std::move(one.member), .frame = reply});
  }
}

void LeaseHeartbeats::on_leadership(registry::LeaseKeeper& keeper, const Moment& moment) {
  forget_noted(moment);
  for (auto& [number, open] : open_) {
    open.retry = {};
    try_one(number, open, keeper, moment);
  }
}

void LeaseHeartbeats::on_deadline(registry::LeaseKeeper& keeper, const Moment& moment) {
  while (const auto number = ends_.take_due(moment.now)) {
    const bool was_sent = open_.at(*number).was_sent;
    const auto why = was_sent ? RequestFailure::timeout : RequestFailure::no_leader;
    finish(*number, std::unexpected(why), moment);
  }
  while (const auto number = retries_.take_due(moment.now)) {
    try_one(*number, open_.at(*number), keeper, moment);
  }
  confirm(moment);
}

void LeaseHeartbeats::check_invariants() const {
  ROLLCALL_CHECK(open_.size() <= count_max_);
  ROLLCALL_CHECK(rounds_.size() <= Timing::reads_overlapping_max);
  // Whoever waits for a confirmation waits for a read, or for the time of the next.
  ROLLCALL_CHECK(gathering_.empty() || !rounds_.empty() || confirm_at() != never);
}

}  // namespace rollcall::consensus
