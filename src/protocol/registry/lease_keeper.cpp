// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/lease_keeper.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "protocol/registry/mutants.hpp"

namespace rollcall::registry {

void LeaseKeeper::on_leading(const Registry& registry, Instant now, const LeaseNote& inherited) {
  on_following();
  is_leading_ = true;
  leases_.reserve(registry.member_count());
  credit_left_ = credit_max;
  credited_at_ = now;
  takeover_ = Takeover{.registry = &registry, .inherited = inherited};
  continue_takeover(now);
}

void LeaseKeeper::continue_takeover(Instant now) {
  const auto& groups = takeover_->registry->groups();
  std::size_t steps = 0;
  for (auto at = groups.lower_bound(takeover_->group); at != groups.end(); ++at) {
    const auto& [name, group] = *at;
    const std::uint64_t first = name == takeover_->group ? takeover_->standing : 0;
    for (auto one = group.members().lower_bound(first); one != group.members().end(); ++one) {
      if (steps++ == takeover_step) {
        takeover_->group = name;
        takeover_->standing = one->first;
        takeover_->due = now + takeover_interval;
        return;
      }
      take_over(name, one->second, now);
    }
  }
  takeover_.reset();
}

void LeaseKeeper::take_over(std::string_view group, const Member& member, Instant now) {
  if (find(group, member.spec.id()) != nullptr) return;
  const Duration ttl = member.spec.ttl();
  const auto noted = takeover_->inherited.find(member.granted);
  Duration left = noted == takeover_->inherited.end() ? ttl : std::min(ttl, noted->second);
  if (is_mutant(Mutant::whole_lease_not_given)) left = ttl / 4;
  Lease* const lease = grant(group, member, now - (ttl - left));
  if (lease != nullptr) silent_[member.granted] = lease;
}

void LeaseKeeper::on_following() {
  is_leading_ = false;
  takeover_.reset();
  silent_.clear();
  withdrawals_.clear();
  due_.clear();
  leases_.clear();
  credit_ = {};
}

void LeaseKeeper::on_applied(const Applied& applied, const Registry& registry, Instant now) {
  if (!is_leading_) return;
  for (const ViewDelta& delta : applied.changes) {
    for (const Departure& one : delta.left) drop(delta.group, one.id);
    for (const Member& one : delta.joined) grant(delta.group, one, now);
    for (const Member& one : delta.updated) {
      const Lease* const known = find(delta.group, one.spec.id());
      if (known == nullptr || known->granted != one.granted) grant(delta.group, one, now);
    }
    // The new leader's place may be one that the takeover has passed.
    if (delta.promoted != 0 && takeover_) {
      take_over(delta.group, *registry.find(delta.group)->leader(), now);
    }
  }
  if (!applied.renewed) return;
  const Group* const group = registry.find(applied.renewed->group);
  const Member* const member = group == nullptr ? nullptr : group->find(applied.renewed->id);
  if (member != nullptr) grant(group->name(), *member, now);
}

Heartbeat LeaseKeeper::on_heartbeat(std::string_view group, std::string_view id, Instant now) {
  if (!is_leading_) return Heartbeat::not_leading;
  if (const Group* const found = takeover_ ? takeover_->registry->find(group) : nullptr) {
    if (const Member* const member = found->find(id)) take_over(group, *member, now);
  }
  Lease* const lease = find(group, id);
  if (lease == nullptr) return Heartbeat::no_such_lease;
  if (lease->is_expiring) return Heartbeat::expiring;
  lease->was_restarted = false;
  schedule(*lease, now);
  const std::uint64_t granted = lease->granted;
  silent_.erase(granted);
  if (std::exchange(lease->is_noted, false)) withdrawals_[granted] = {};
  return withdrawals_.contains(granted) ? Heartbeat::not_leading : Heartbeat::renewed;
}

LeaseNote LeaseKeeper::note_silent(Instant now) {
  LeaseNote note;
  for (const auto& [granted, lease] : silent_) {
    if (note.size() == noted_max) break;
    lease->is_noted = true;
    note[granted] = std::max(lease->deadline + credit_ - now, Duration(1));
  }
  return note;
}

void LeaseKeeper::on_note_committed(const LeaseNote& note) {
  for (const auto& [granted, left] : note) {
    if (left == Duration::zero()) withdrawals_.erase(granted);
  }
}

void LeaseKeeper::on_paused(Duration pause, Instant now) {
  extend_all(pause + std::min(pause, reading_time), now);
  if (pause > lateness_max) begin_anew(now);
}

void LeaseKeeper::begin_anew(Instant now) {
  for (const auto& [key, lease] : leases_) {
    if (!lease->is_expiring && !std::exchange(lease->was_restarted, true)) schedule(*lease, now);
  }
}

/// There may be a hundred thousand: what is kept of each stays as it is.
void LeaseKeeper::extend_all(Duration time, Instant now) {
  credit_left_ = std::min(credit_max, credit_left_ + (now - credited_at_) / 2);
  credited_at_ = now;
  const Duration given = std::min(time, credit_left_);
  credit_left_ -= given;
  credit_ += given;
}

std::optional<Evict> LeaseKeeper::on_deadline(Instant now) {
  if (takeover_ && takeover_->due <= now) continue_takeover(now);
  if (next_expiry() > now) return std::nullopt;
  const Duration lateness = now - next_expiry();
  if (lateness > lateness_min) on_paused(lateness, now);
  if (next_expiry() > now) return std::nullopt;
  Evict evict;
  while (next_expiry() <= now && evict.leases.size() < evictions_max) {
    Lease& lease = **due_.begin();
    due_.erase(due_.begin());
    lease.is_expiring = true;
    evict.leases.push_back({.group = lease.group, .id = lease.id, .granted = lease.granted});
  }
  return evict;
}

void LeaseKeeper::on_evict_failed(const Evict& evict, Instant now) {
  for (const LeaseName& name : evict.leases) {
    Lease* const lease = find(name.group, name.id);
    if (lease != nullptr && lease->granted == name.granted && lease->is_expiring) {
      schedule(*lease, now);
    }
  }
}

Instant LeaseKeeper::next_deadline() const {
  return std::min(next_expiry(), takeover_ ? takeover_->due : never);
}

Instant LeaseKeeper::next_expiry() const {
  return due_.empty() ? never : (*due_.begin())->deadline + credit_;
}

LeaseKeeper::Lease* LeaseKeeper::grant(std::string_view group, const Member& member, Instant now) {
  const std::string_view id = member.spec.id();
  if (member.spec.ttl() == Duration::zero()) {
    drop(group, id);
    return nullptr;
  }
  Lease* lease = find(group, id);
  if (lease == nullptr) {
    auto added = std::make_unique<Lease>(Lease{.group = std::string(group), .id = std::string(id)});
    lease = added.get();
    leases_.emplace(Key(lease->group, lease->id), std::move(added));
  } else {
    silent_.erase(lease->granted);
  }
  lease->ttl = member.spec.ttl();
  lease->granted = member.granted;
  lease->is_noted = lease->was_restarted = false;
  schedule(*lease, now);
  return lease;
}

void LeaseKeeper::drop(std::string_view group, std::string_view id) {
  const auto at = leases_.find({group, id});
  if (at == leases_.end()) return;
  if (!at->second->is_expiring) due_.erase(at->second->place);
  silent_.erase(at->second->granted);
  leases_.erase(at);
}

/// Most leases have the same ttl, so a renewed one usually ends last.
void LeaseKeeper::schedule(Lease& lease, Instant now) {
  auto node = lease.is_expiring ? Schedule::node_type() : due_.extract(lease.place);
  lease.is_expiring = false;
  lease.deadline = now - credit_ + lease.ttl;
  lease.place = node ? due_.insert(due_.end(), std::move(node)) : due_.insert(due_.end(), &lease);
}

bool LeaseKeeper::EndsSooner::operator()(const Lease* a, const Lease* b) const {
  return std::tie(a->deadline, a->group, a->id) < std::tie(b->deadline, b->group, b->id);
}

LeaseKeeper::Lease* LeaseKeeper::find(std::string_view group, std::string_view id) {
  const auto at = leases_.find({group, id});
  return at == leases_.end() ? nullptr : at->second.get();
}

}  // namespace rollcall::registry
