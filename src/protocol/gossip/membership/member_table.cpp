// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/member_table.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "protocol/gossip/facts/topics.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::gossip {
namespace {

/// Whether nothing but the digest tells the two records apart.
bool share_indexes(const Record& one, const Record& other) {
  return is_live(one.state) && is_live(other.state) && one.life == other.life &&
         one.address == other.address;
}

}  // namespace

void MemberTable::begin_as(const MemberTable& base) {
  ROLLCALL_CHECK(base.base_ == nullptr && this != &base);
  *this = MemberTable();
  base_ = &base;
  shared_ = base.entries_.size();
  size_ = base.size_;
  free_ = base.free_;
  live_.begin_as(base.live_);
  failed_.begin_as(base.failed_);
  left_.begin_as(base.left_);
  ring_.begin_as(base.ring_);
  buckets_ = base.buckets_;
  digest_ = base.digest_;
  facts_.begin_as(base.facts_);
}

// --- Queries ---------------------------------------------------------------------------------

std::optional<Slot> MemberTable::find(std::string_view name) const {
  return find(name, hash_bytes(name));
}

std::optional<Slot> MemberTable::find(std::string_view name, std::uint64_t name_hash) const {
  for (auto [next, end] = by_name_hash_.equal_range(name_hash); next != end; ++next) {
    if (at(next->second).name == name) return next->second;
  }
  if (base_ == nullptr) return std::nullopt;
  const auto shared = base_->find(name, name_hash);
  const bool holds = shared && is_used(*shared) && at(*shared).name == name;
  return holds ? shared : std::nullopt;
}

std::optional<Slot> MemberTable::find(const LifeId& life) const {
  const auto found = by_life_.find(life);
  if (found != by_life_.end()) return found->second;
  if (base_ == nullptr) return std::nullopt;
  const auto shared = base_->find(life);
  const bool holds = shared && is_used(*shared) && at(*shared).life.id == life;
  return holds ? shared : std::nullopt;
}

std::optional<Slot> MemberTable::find_live_at(const Address& address) const {
  const auto found = by_address_.find(address);
  if (found != by_address_.end()) return found->second;
  if (base_ == nullptr) return std::nullopt;
  const auto shared = base_->find_live_at(address);
  const bool holds =
      shared && is_used(*shared) && is_live(at(*shared).state) && at(*shared).address == address;
  return holds ? shared : std::nullopt;
}

std::vector<Slot> MemberTable::slots() const {
  std::vector<Slot> result;
  result.reserve(size());
  for (std::size_t i = 0; i < shared_ + entries_.size(); ++i) {
    const Slot slot{static_cast<std::uint32_t>(i)};
    if (is_used(slot)) result.push_back(slot);
  }
  return result;
}

// --- Indexes ---------------------------------------------------------------------------------

SlotList* MemberTable::list_for(State state) {
  if (is_live(state)) return &live_;
  return state == State::failed ? &failed_ : &left_;
}

MemberTable::Entry& MemberTable::own_entry(Slot slot) {
  if (!is_shared(slot)) return entries_[index_of(slot) - shared_];
  const auto found = overlay_.find(slot);
  if (found != overlay_.end()) return found->second;
  Entry& own = overlay_.emplace(slot, base_->entry(slot)).first->second;
  own.changed = false;
  return own;
}

void MemberTable::count_in(Slot slot) {
  Entry& entry = own_entry(slot);
  entry.hash = record_hash(entry.record);
  if (!is_live(entry.record.state)) return;
  buckets_[bucket_of(entry.name_hash)] += entry.hash;
  digest_ += entry.hash;
}

void MemberTable::count_out(const Entry& entry) {
  if (!is_live(entry.record.state)) return;
  buckets_[bucket_of(entry.name_hash)] -= entry.hash;
  digest_ -= entry.hash;
}

void MemberTable::link(Slot slot) {
  count_in(slot);
  Entry& entry = own_entry(slot);
  const Record& record = entry.record;
  by_life_[record.life.id] = slot;
  SlotList& list = *list_for(record.state);
  entry.list_place = static_cast<std::uint32_t>(list.size());
  list.push_back(slot);
  if (!is_live(record.state)) return;
  by_address_[record.address] = slot;
  ring_.insert(Ring::place_of(record.life.id, slot));
}

void MemberTable::unlink(Slot slot) {
  const Entry& entry = own_entry(slot);
  const Record& record = entry.record;
  by_life_.erase(record.life.id);
  SlotList& list = *list_for(record.state);
  ROLLCALL_CHECK(list[entry.list_place] == slot);
  const Slot last = list.back();
  if (last != slot) {
    list.set(entry.list_place, last);
    own_entry(last).list_place = entry.list_place;
  }
  list.pop_back();
  count_out(entry);
  if (!is_live(record.state)) return;
  const auto found = by_address_.find(record.address);
  if (found != by_address_.end() && found->second == slot) by_address_.erase(found);
  ring_.remove(Ring::place_of(record.life.id, slot));
}

void MemberTable::mark_changed(Slot slot) {
  ++version_;
  Entry& entry = own_entry(slot);
  if (entry.changed) return;
  entry.changed = true;
  changed_.push_back(slot);
}

// --- Changes ---------------------------------------------------------------------------------

Slot MemberTable::take_free_slot() {
  if (free_.empty()) {
    entries_.emplace_back();
    return Slot{static_cast<std::uint32_t>(shared_ + entries_.size() - 1)};
  }
  const Slot slot = free_.back();
  free_.pop_back();
  return slot;
}

Slot MemberTable::put(Record record) {
  const std::uint64_t name_hash = hash_bytes(record.name);
  const auto known = find(record.name, name_hash);
  const Slot slot = known ? *known : take_free_slot();
  Entry& entry = own_entry(slot);
  const bool stays_linked = known && share_indexes(entry.record, record);
  if (known && (entry.record.life != record.life || is_final(record.state))) {
    end_facts(slot, entry.record, record);
  }
  if (stays_linked) {
    count_out(entry);
  } else if (known) {
    unlink(slot);
  }
  entry.record = std::move(record);
  if (!known) {
    entry.name_hash = name_hash;
    entry.used = true;
    by_name_hash_.emplace(name_hash, slot);
    ++size_;
  }
  if (stays_linked) {
    count_in(slot);
  } else {
    link(slot);
  }
  mark_changed(slot);
  return slot;
}

void MemberTable::end_facts(Slot slot, const Record& before, const Record& after) {
  const FactList* const services = facts_.find(slot, static_cast<std::uint8_t>(Topic::services));
  if (services == nullptr && legacies_.empty()) return facts_.erase(slot);
  const bool is_planned =
      wire::find_tag((is_final(after.state) ? after : before).tags, restart_tag).has_value();
  if (!is_planned) {
    legacies_.erase(slot);
  } else if (services != nullptr) {
    const FactList* const tags = facts_.find(slot, static_cast<std::uint8_t>(Topic::tags));
    legacies_.insert_or_assign(slot, Legacy{before.life.id, *services,
                                            tags != nullptr ? std::optional(*tags) : std::nullopt});
  }
  facts_.erase(slot);
}

bool MemberTable::awaits_tags(Slot slot) const {
  return wire::find_tag(at(slot).tags, more_tags_tag) &&
         facts_.find(slot, static_cast<std::uint8_t>(Topic::tags)) == nullptr;
}

const MemberTable::Legacy* MemberTable::legacy(Slot slot) const {
  const auto found = legacies_.find(slot);
  return found == legacies_.end() ? nullptr : &found->second;
}

void MemberTable::put_facts(Slot slot, FactList list) {
  ROLLCALL_CHECK(is_live(at(slot).state));
  facts_.put(slot, at(slot).life.id, std::move(list));
  if (legacies_.contains(slot) && !awaits_tags(slot) &&
      facts_.find(slot, static_cast<std::uint8_t>(Topic::services)) != nullptr) {
    legacies_.erase(slot);
  }
  mark_changed(slot);
}

void MemberTable::set_rtt(Slot slot, Duration rtt) {
  Entry& entry = own_entry(slot);
  const Duration before = entry.record.rtt;
  entry.record.rtt = rtt;
  // Readers are told of a first measurement and of marked changes, not of every jitter.
  if (before == Duration::zero() || rtt > before * 2 || rtt < before / 2) new_rtts_.push_back(slot);
  constexpr std::size_t members_per_measurement = 64;
  if (++gathered_rtts_ < size() / members_per_measurement) return;
  for (const Slot measured : new_rtts_) {
    if (is_used(measured)) mark_changed(measured);
  }
  new_rtts_.clear();
  gathered_rtts_ = 0;
}

void MemberTable::erase(Slot slot) {
  ROLLCALL_CHECK(is_used(slot));
  legacies_.erase(slot);
  facts_.erase(slot);
  unlink(slot);
  Entry& entry = own_entry(slot);
  const auto [first, end] = by_name_hash_.equal_range(entry.name_hash);
  const auto indexed =
      std::find_if(first, end, [slot](const auto& one) { return one.second == slot; });
  // A name that came with the base is in the base's index only.
  if (indexed != end) by_name_hash_.erase(indexed);
  entry.used = false;
  entry.record = Record{};
  free_.push_back(slot);
  --size_;
  mark_changed(slot);
}

std::vector<Slot> MemberTable::take_changed() {
  for (const Slot slot : changed_) own_entry(slot).changed = false;
  return std::exchange(changed_, {});
}

}  // namespace rollcall::gossip
