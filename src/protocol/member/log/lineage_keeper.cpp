// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/lineage_keeper.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/cluster_id.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::member {
namespace {

/// A tentative log may be about to be given up itself. A member that has asked its seeds hears all
/// of them within a moment, and chooses first. One that was asked waits for that choice.
Instant choice_due(const gossip::OtherCluster& other) {
  using namespace std::chrono_literals;
  if (!other.claim.is_tentative) return other.first_heard;
  return other.first_heard + (other.contact == gossip::Contact::answers ? 200ms : 1000ms);
}

}  // namespace

LifeId stored_log_in(Bytes tags) {
  const auto vote = parse_advertisement(wire::find_tag(tags, advertisement_tag).value_or(""));
  return vote ? vote->log : LifeId{};
}

LineageKeeper::LineageKeeper(Context& context, gossip::Lineage& lineage, std::string saved,
                             bool has_log)
    : Extension(context),
      lineage_(lineage),
      advertised_(lineage.own()),
      saved_(std::move(saved)),
      has_log_(has_log),
      is_confirmed_(!has_log || !lineage.own().is_empty()) {}

bool LineageKeeper::on_command(CommandId, const Command& command) {
  const auto* const own = std::get_if<Advertisement>(&command);
  if (own == nullptr || own->followed_log.is_nobody()) return false;
  // A cluster has found this member while it stored the first entry of a log of its own. It stays
  // in that cluster and never advertises the log, which consensus::ClusterChange gives up.
  const LifeId& cluster = lineage_.own().id;
  const bool is_founder = own->is_tentative && !own->log.is_nobody();
  if (is_founder && !cluster.is_nobody() && !are_related(cluster, own->log)) return true;
  is_confirmed_ = true;
  lineage_.follow(own->followed_log, own->is_tentative);
  advertise();
  return false;
}

void LineageKeeper::after_input(std::span<const gossip::Slot>) {
  if (!has_log_) follow_successor_without_log();
  forget_if_unconfirmed();
  advertise();
  if (lineage_.others().empty()) return;
  lineage_.forget_others(context_.members(), context_.now);
  report();
}

Instant LineageKeeper::next_deadline() const {
  Instant next = forget_at_;
  for (const gossip::OtherCluster& other : lineage_.others()) {
    next = std::min(next, other.last_heard + gossip::Lineage::other_memory);
    if (choice_due(other) > context_.now) next = std::min(next, choice_due(other));
  }
  return next;
}

LifeId LineageKeeper::other_cluster() const {
  const gossip::ClusterClaim& own = lineage_.own();
  const gossip::OtherCluster* best = nullptr;
  for (const gossip::OtherCluster& other : lineage_.others()) {
    if (other.claim.id.is_nobody()) continue;
    if (!own.is_tentative) {
      if (succeeds(other.claim.id, best == nullptr ? own.id : best->claim.id)) best = &other;
    } else if (other.contact != gossip::Contact::chance &&
               other.claim.outweighs(best == nullptr ? own : best->claim)) {
      best = &other;
    }
  }
  return best != nullptr && context_.now >= choice_due(*best) ? best->claim.id : LifeId{};
}

std::vector<gossip::OtherCluster> LineageKeeper::reported() const {
  const auto lasts = [](const gossip::OtherCluster& one) {
    return !one.claim.is_tentative && one.last_heard - one.first_heard >= report_after;
  };
  return lineage_.others() | std::views::filter(lasts) | std::ranges::to<std::vector>();
}

/// With agreement off, only the member list shows whether this cluster's log is still there.
void LineageKeeper::follow_successor_without_log() {
  const LifeId successor = other_cluster();
  if (successor.is_nobody()) return;
  const gossip::MemberTable& members = context_.members();
  const auto stores_log = [&](gossip::Slot slot) {
    return !stored_log_in(members.at(slot).tags).is_nobody();
  };
  if (std::ranges::none_of(members.live(), stores_log)) lineage_.follow(successor, false);
}

void LineageKeeper::forget_if_unconfirmed() {
  if (is_confirmed_ || lineage_.own().is_empty() || context_.members().live_count() > 1) {
    forget_at_ = never;
    return;
  }
  forget_at_ = std::min(forget_at_, context_.now + unconfirmed_time);
  if (context_.now < forget_at_) return;
  forget_at_ = never;
  lineage_.clear();
}

void LineageKeeper::advertise() {
  const gossip::ClusterClaim own = lineage_.own();
  const gossip::ClusterClaim before = std::exchange(advertised_, own);
  if (before != own) context_.set_system_tag(gossip::Lineage::tag, lineage_.text());
  if (before.contradicts(own)) {
    const auto others = lineage_.others();
    const auto met =
        std::ranges::find(others, own.id, [](const auto& one) { return one.claim.id; });
    context_.give_node(gossip::ChangeClusterCommand{
        met == others.end() ? std::nullopt : std::optional(met->address)});
  }
  const bool may_be_news = before != own || !std::exchange(is_saved_, is_confirmed_);
  if (!is_confirmed_ || own.is_empty() || !may_be_news || saved_ == lineage_.text()) return;
  saved_ = lineage_.text();
  context_.persister.put(PersistLineage{saved_});
}

void LineageKeeper::report() {
  const std::vector<gossip::OtherCluster> others = reported();
  if (others.empty()) return;
  const auto newest = std::ranges::max(others, {}, &gossip::OtherCluster::first_heard);
  if (std::exchange(last_reported_, newest.claim.id) == newest.claim.id &&
      context_.now < next_report_) {
    return;
  }
  next_report_ = context_.now + report_interval;
  context_.warn(
      newest.member + " at " + to_text(newest.address) + " " +
      gossip::foreign_cluster_text(lineage_.own(), newest.claim, context_.node().config().cluster));
}

}  // namespace rollcall::member
