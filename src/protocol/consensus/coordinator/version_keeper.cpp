// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/version_keeper.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {
namespace {

bool is_of_previous_release(const Peer& peer) {
  return peer.takes_part && !peer.knows_version_7 && !peer.is_gone();
}

/// A member of the view counts as old until it is heard of.
bool may_have_old_member_running(const ClusterPicture& picture, const registry::Group& cluster) {
  const auto is_in_doubt = [&picture](const registry::Member& member) {
    const Peer* const peer = picture.peer(member.spec.id());
    return peer == nullptr || !peer->knows_version_7;
  };
  return picture.own_life() == nullptr ||
         std::ranges::any_of(cluster.members() | std::views::values, is_in_doubt) ||
         std::ranges::any_of(picture.peers(), [](const Peer& peer) {
           return peer.is_live() && is_of_previous_release(peer);
         });
}

}  // namespace

void VersionKeeper::on_picture(const ClusterPicture& picture, const Moment& moment) {
  if (moment.registry.has_version_7() ||
      (may_have_old_member_running(picture, moment.registry.cluster()) &&
       !is_mutant(VersionMutant::switches_beside_old_member))) {
    old_gone_since_ = switch_at_ = never;
    return;
  }
  old_gone_since_ = std::min(old_gone_since_, moment.now);
  const bool may_return = std::ranges::any_of(picture.peers(), is_of_previous_release) &&
                          !is_mutant(VersionMutant::switches_beside_old_member) &&
                          !is_mutant(VersionMutant::forgets_absent_member);
  switch_at_ = old_gone_since_ + (may_return ? absent_wait : Duration::zero());
}

void VersionKeeper::on_applied(const registry::Applied& applied, const Moment& moment) {
  turns_.on_applied(applied, moment.registry, moment.now);
  if (moment.registry.has_version_7()) switch_at_ = never;
  // The leader has had the time to store these.
  if (!is_leading_) turns_.forget(moment.now - registry::upgrade::TurnMarks::delay);
}

void VersionKeeper::on_leading(const Moment& moment) {
  on_following();
  is_leading_ = true;
  on_deadline(moment);
}

void VersionKeeper::on_following() {
  is_leading_ = false;
  step_ = Step::waiting;
  proposals_.clear();
}

void VersionKeeper::on_committed(Bytes command) {
  if (const auto proposal = proposals_.find(command)) proposals_.remove(*proposal);
}

void VersionKeeper::on_deadline(const Moment& moment) {
  proposals_.on_deadline(moment);
  if (!is_leading_) return;
  const bool is_last_chance = step_ == Step::waiting && switch_at_ <= moment.now;
  store_turns(is_last_chance ? never : moment.now, moment);
  if (is_last_chance) step_ = Step::storing_turns;
  if (step_ != Step::storing_turns || next_step_at() > moment.now) return;
  step_ = Step::proposed;
  proposals_.add(
      registry::encode({.request = {}, .action = registry::SetVersion(), .time = moment.wall_time}),
      moment);
}

Instant VersionKeeper::next_step_at() const {
  const bool can_go_on =
      step_ == Step::waiting || (step_ == Step::storing_turns && proposals_.size() == 0);
  return can_go_on ? switch_at_ : never;
}

void VersionKeeper::store_turns(Instant until, const Moment& moment) {
  for (registry::Action& action : turns_.take_due(moment.registry, until)) {
    if (!moment.registry.has_version_7()) proposals_.add(moment.encode(std::move(action)), moment);
  }
}

Instant VersionKeeper::next_deadline(Instant now) const {
  if (!is_leading_) return never;
  const Instant work_at = std::min(turns_.next_deadline(), next_step_at());
  return std::min(proposals_.next_deadline(), std::max(now, work_at));
}

}  // namespace rollcall::consensus
