// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/mark_keeper.hpp"

#include <algorithm>
#include <vector>

#include "protocol/registry/limits.hpp"
#include "protocol/registry/origin.hpp"

namespace rollcall::consensus {
namespace {

using registry::all_mark_kinds;
using registry::MarkKind;

constexpr std::size_t marks_per_step = 1024;
constexpr std::size_t mark_proposals_max = 64;

/// The holders that were waiters before this view. `group` is as the view has left it.
std::vector<const registry::Member*> successors_in(const registry::ViewDelta& view,
                                                   const registry::Group& group) {
  std::vector<const registry::Member*> successors;
  const std::size_t limit = group.terms().limit;
  if (group.terms().shards > 0) return successors;
  auto next = group.members().begin();
  for (std::size_t place = 0; place < limit && next != group.members().end(); ++place, ++next) {
    const registry::Member& member = next->second;
    if (place + view.left.size() < limit || member.since == view.number) continue;
    const auto gone_ahead = std::ranges::count_if(
        view.left, [&member](const auto& one) { return one.standing < member.standing; });
    if (place + static_cast<std::size_t>(gone_ahead) >= limit) successors.push_back(&member);
  }
  return successors;
}

std::optional<WallTime> join_time_of(const registry::Member& member) {
  return registry::origin_of(member.spec).value_or(registry::Origin()).joined_at;
}

}  // namespace

void MarkKeeper::on_reset(const Moment& moment) {
  turns_.clear();
  due_.clear();
  if (moment.is_leading) on_leading(moment);
}

void MarkKeeper::on_leading(const Moment& moment) {
  on_following();
  is_leading_ = true;
  for (const auto& [key, turn] : turns_) due_.set(key, moment.now + delay);
  for (const MarkKind kind : all_mark_kinds) {
    if (moment.registry.find(registry::group_of_marks(kind)) == nullptr) continue;
    sweep_[kind] = 0;
    sweep_at_ = moment.now + delay;
  }
}

void MarkKeeper::on_following() {
  is_leading_ = false;
  due_.clear();
  sweep_.clear();
  stale_.clear();
  sweep_at_ = evict_at_ = never;
  proposals_.clear();
}

void MarkKeeper::on_applied(const registry::Applied& applied, WallTime wall_time,
                            const Moment& moment) {
  for (const registry::ViewDelta& view : applied.changes) {
    if (registry::is_group_of_marks(view.group)) {
      on_marks_changed(view, moment);
      continue;
    }
    if (view.left.empty() || view.group == registry::cluster_group) continue;
    on_departures(view, moment);
    for (const registry::Member* const one :
         successors_in(view, *moment.registry.find(view.group))) {
      if (!join_time_of(*one)) continue;
      const Key key(view.group, one->spec.id());
      turns_[key] = {one->since, wall_time};
      if (is_leading_) due_.set(key, moment.now + delay);
    }
  }
}

void MarkKeeper::on_marks_changed(const registry::ViewDelta& view, const Moment& moment) {
  for (const auto* const marks : {&view.joined, &view.updated}) {
    for (const registry::Member& mark : *marks) {
      review(view.group, mark, moment);
      if (view.group != registry::group_of_marks(MarkKind::turn)) continue;
      const registry::MemberName target = registry::target_of_mark(mark.spec);
      if (moment.registry.find_member(target) != nullptr) forget_turn({target.group, target.id});
    }
  }
}

void MarkKeeper::on_departures(const registry::ViewDelta& view, const Moment& moment) {
  for (const registry::Departure& one : view.left) {
    if (!turns_.empty()) forget_turn({view.group, one.id});
    if (!is_leading_) continue;
    for (const MarkKind kind : all_mark_kinds) {
      const auto* const mark = registry::find_mark(moment.registry, kind, view.group, one.id);
      if (mark != nullptr) review(registry::group_of_marks(kind), *mark, moment);
    }
  }
}

void MarkKeeper::forget_turn(const Key& key) {
  turns_.erase(key);
  due_.remove(key);
}

void MarkKeeper::review(std::string_view group, const registry::Member& mark,
                        const Moment& moment) {
  if (!is_leading_ || !registry::is_spent_mark(moment.registry, group, mark.spec)) return;
  stale_.insert({std::string(group), std::string(mark.spec.id()), mark.granted});
  evict_at_ = std::min(evict_at_, moment.now + delay);
}

void MarkKeeper::on_committed(Bytes command) {
  if (const auto proposal = proposals_.find(command)) proposals_.remove(*proposal);
}

void MarkKeeper::on_deadline(const Moment& moment) {
  proposals_.on_deadline(moment);
  if (sweep_at_ <= moment.now) continue_sweep(moment);
  if (has_room() && evict_at_ <= moment.now) evict_stale(moment);
  while (has_room()) {
    const auto key = due_.take_due(moment.now);
    if (!key) break;
    store_turn(*key, moment);
  }
}

void MarkKeeper::continue_sweep(const Moment& moment) {
  auto& [kind, standing] = *sweep_.begin();
  const registry::Group* const marks = moment.registry.find(registry::group_of_marks(kind));
  bool is_done = true;
  if (marks != nullptr) {
    auto next = marks->members().lower_bound(standing);
    for (std::size_t i = 0; i < marks_per_step && next != marks->members().end(); ++i, ++next) {
      review(marks->name(), next->second, moment);
    }
    is_done = next == marks->members().end();
    if (!is_done) standing = next->first;
  }
  if (is_done) sweep_.erase(sweep_.begin());
  sweep_at_ = sweep_.empty() ? never : moment.now + std::chrono::milliseconds(10);
}

void MarkKeeper::evict_stale(const Moment& moment) {
  registry::Evict evict{.cause = registry::Cause::removed, .leases = {}};
  while (!stale_.empty() && evict.leases.size() < marks_per_step) {
    evict.leases.push_back(std::move(stale_.extract(stale_.begin()).value()));
  }
  if (stale_.empty()) evict_at_ = never;
  proposals_.add(registry::encode({.request = {}, .action = std::move(evict)}), moment);
}

/// Marks count towards the registry's limits, so they leave the last tenth to clients.
void MarkKeeper::store_turn(const Key& key, const Moment& moment) {
  const registry::Registry& registry = moment.registry;
  const registry::Group* const marks = registry.find(registry::group_of_marks(MarkKind::turn));
  if (marks != nullptr && marks->size() + proposals_.size() >= turns_max) return;
  if (!registry.has_room(registry::members_max / 10, registry::content_bytes_max / 10)) return;
  const Turn& turn = turns_.at(key);
  const registry::Join mark =
      registry::mark(MarkKind::turn, {key.first, key.second, turn.incarnation}, turn.began_at);
  proposals_.add(registry::encode({.request = {}, .action = mark}), moment);
}

bool MarkKeeper::has_room() const {
  return proposals_.size() < mark_proposals_max;
}

Instant MarkKeeper::next_deadline(Instant now) const {
  const Instant work_at = has_room() ? std::max(now, std::min(due_.next(), evict_at_)) : never;
  return std::min({proposals_.next_deadline(), sweep_at_, work_at});
}

std::optional<WallTime> MarkKeeper::held_since(const registry::Registry& registry,
                                               const registry::Group& group,
                                               const registry::Member& member) const {
  if (group.shards() != nullptr) return join_time_of(member);
  if (!group.is_holder(member)) return std::nullopt;
  // Without a later view, it cannot have waited.
  if (member.since == group.number() && group.cause() == registry::Cause::joined) {
    return join_time_of(member);
  }
  if (const auto stored = registry::time_of_mark(registry, MarkKind::turn, group.name(), member)) {
    return stored;
  }
  const auto noted = turns_.find(Key(group.name(), member.spec.id()));
  return noted == turns_.end() ? join_time_of(member) : noted->second.began_at;
}

}  // namespace rollcall::consensus
