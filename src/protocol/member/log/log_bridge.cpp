// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/log_bridge.hpp"

#include <algorithm>
#include <utility>

#include "base/prng.hpp"
#include "protocol/gossip/membership/outdated_members.hpp"
#include "protocol/member/coordinates/surveyor.hpp"

namespace rollcall::member {

Duration copy_interval(Duration time_per_member, const gossip::Node& node) {
  const auto members = static_cast<std::int64_t>(node.members().size());
  return std::min(time_per_member * members * (1 + node.lag() / consensus::Timing::usual_lag),
                  consensus::Timing::copy_interval_max);
}

LogBridge::LogBridge(Context& context, const LineageKeeper& lineage, bool has_log)
    : Extension(context),
      lineage_(lineage),
      has_log_(has_log) {}

bool LogBridge::on_command(CommandId id, const Command& command) {
  if (const auto* const advertisement = std::get_if<Advertisement>(&command)) {
    advertise(*advertisement);
    return true;
  }
  const auto* const set =
      std::get_if<gossip::SetTagsCommand>(std::get_if<gossip::Command>(&command));
  if (set != nullptr) set_tags(id, set->tags);
  return set != nullptr;
}

void LogBridge::advertise(const Advertisement& advertisement) {
  const consensus::LogId& log = advertisement.log;
  knows_log_ = advertisement.knows_a_log || !log.is_nobody();
  may_create_log_ = advertisement.expects > 0 && !knows_log_;
  if (!log.is_nobody() && std::exchange(persisted_log_, log) != log) {
    context_.persister.put(PersistLog{log});
  }
  advertised_ = advertisement;
  if (knows_log_) anticipates_log_ = false;
  Advertisement told = advertisement;
  told.knows_a_log = told.knows_a_log || anticipates_log_;
  context_.set_system_tag(advertisement_tag, advertisement_text(told));
}

/// A newcomer says that it knows a log as soon as it sees a member that has one.
/// Otherwise its record would travel to all a second time. It takes that back if all those end
/// before it follows the log.
void LogBridge::anticipate_log() {
  const gossip::Node& node = context_.node();
  const bool is_new = node.is_introducing_itself() ||
                      (advertised_ && !may_create_log_ && node.awaits_first_batch());
  if (knows_log_ || (!anticipates_log_ && !is_new)) return;
  const bool exists = peers_.has_live_log();
  if (std::exchange(anticipates_log_, exists) != exists && advertised_) advertise(*advertised_);
}

void LogBridge::set_tags(CommandId id, Tags tags) {
  for (const auto& tag : context_.node().config().tags) {
    if (is_system_tag(tag.first)) tags.insert(tag);
  }
  context_.give_node(gossip::SetTagsCommand{std::move(tags)}, id);
}

/// Batches end everywhere at once, and the log is in no hurry to hear of that.
void LogBridge::follow_batches(bool has_batches) {
  if (std::exchange(has_batches_, has_batches) != has_batches) {
    const Duration spread = consensus::Timing::batch_end_spread_per_member *
                            (has_batches ? 0 : context_.members().live_count());
    refresh_at_ = context_.now + scaled(spread, Prng(context_.node().life().id.high).unit());
  }
  if (context_.now < refresh_at_) return;
  refresh_at_ = never;
  are_peers_new_ = true;
}

/// It has no deadline of its own, because it is never urgent.
void LogBridge::measure_distances() {
  if (context_.now < measure_at_ || has_batches_) return;
  const gossip::MemberTable& members = context_.members();
  measure_at_ = context_.now + Surveyor::rest(members.live_count());
  const auto self = members.find(context_.node().life().id);
  if (self && peers_.measure(members, *self)) are_peers_new_ = true;
}

void LogBridge::follow_outdated() {
  const auto names = context_.node().outdated_members().names();
  if (std::ranges::equal(names, outdated_)) return;
  outdated_.assign(names.begin(), names.end());
  are_peers_new_ = true;
}

void LogBridge::note_changes(std::span<const gossip::Slot> changed) {
  const gossip::MemberTable& members = context_.members();
  are_peers_new_ = true;
  last_change_ = context_.now;
  first_change_ = std::min(first_change_, context_.now);
  has_any_ended_ = has_any_ended_ || std::ranges::any_of(changed, [&](gossip::Slot slot) {
                     return members.is_used(slot) && !gossip::is_live(members.at(slot).state);
                   });
}

/// A member that is still joining, or is kept out, must not be taken for alone: it could bootstrap
/// a second log.
void LogBridge::after_input(std::span<const gossip::Slot> changed) {
  if (!has_log_) return;
  const gossip::Node& node = context_.node();
  const bool has_batches = node.batch_interval() != Duration::zero();
  if (!changed.empty() && peers_.update(node.members(), changed, has_batches && knows_log_)) {
    note_changes(changed);
    anticipate_log();
  }
  follow_batches(has_batches);
  measure_distances();
  const bool is_cut_off = node.join_trouble().were_most_silent && node.members().live_count() <= 1;
  if (std::exchange(is_cut_off_, is_cut_off) != is_cut_off) are_peers_new_ = true;
  const std::size_t live = node.members().live_count();
  const std::size_t present = live > 1 || node.join_trouble().is_own_seed ? live : 0;
  const bool lacks_seeds = node.seed_count() > 0 && 2 * present <= node.seed_count();
  if (std::exchange(lacks_seeds_, lacks_seeds) != lacks_seeds) are_peers_new_ = true;
  const std::pair clusters(lineage_.own().id, lineage_.other_cluster());
  if (std::exchange(clusters_, clusters) != clusters) are_peers_new_ = true;
  follow_outdated();
  if (!are_peers_new_) return;
  const Phase phase = node.phase();
  has_looked_ = has_looked_ || (phase != Phase::starting && phase != Phase::joining &&
                                phase != Phase::conflict && !node.is_shut_out());
  // The log must hear of outdated members at once: it drops their frames, and founds nothing.
  if (!has_looked_ && outdated_.empty()) return;
  due_ = published_ + copy_interval(consensus::Timing::copy_time_per_member, node);
  // A voter must hear at once that its leader has failed, and a founder that a log exists. Others
  // first collect what belongs together.
  const bool can_wait = first_change_ != never && !may_create_log_;
  if (can_wait && persisted_log_.is_nobody()) {
    const Duration gathering =
        consensus::Timing::gathering_per_member * (node.members().size() - 1);
    due_ = std::max(due_, first_change_ + std::min(gathering, consensus::Timing::gathering_max));
  }
  if (can_wait && has_batches && !has_any_ended_) {
    // The log gets a burst of joins as a whole, and not each batch of it.
    const Instant paused = last_change_ + 2 * node.batch_interval();
    due_ = std::max(due_, std::min(paused, first_change_ + 5 * node.batch_interval()));
    if (node.awaits_first_batch()) {
      first_change_ = context_.now;
      due_ = never;
    }
  }
  if (context_.now < due_) return;
  first_change_ = never;
  has_any_ended_ = false;
  published_ = context_.now;
  due_ = never;
  are_peers_new_ = false;
  consensus::Peers peers = peers_.list();
  if (const consensus::Peer* const listed = peers.find(node.config().name)) {
    consensus::Peer self = *listed;
    self.cluster = clusters.first;
    self.other_cluster = clusters.second;
    self.is_cut_off = is_cut_off;
    self.lacks_seeds = lacks_seeds;
    self.awaits_members = has_batches;
    self.outdated = outdated_;
    peers = peers.with(self);
  }
  context_.add(PublishPeers{std::move(peers)});
}

}  // namespace rollcall::member
