// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/fact_table.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/prng.hpp"
#include "protocol/gossip/facts/topics.hpp"

namespace rollcall::gossip {
namespace {

std::uint64_t digest_of_list(const LifeId& owner, const FactList& list) {
  return hash_combine(hash_combine(hash_combine(owner.high, owner.low), list.topic()), list.upto());
}

}  // namespace

void FactTable::begin_as(const FactTable& base) {
  ROLLCALL_CHECK(base.base_ == nullptr && this != &base);
  *this = FactTable();
  base_ = &base;
  digest_ = base.digest_;
  coordinates_digest_ = base.coordinates_digest_;
}

const FactTable::Entry* FactTable::entry(Slot slot) const {
  if (const auto own = entries_.find(slot); own != entries_.end()) return &own->second;
  return base_ != nullptr ? base_->entry(slot) : nullptr;
}

const FactTable::Lists& FactTable::of(Slot slot) const {
  static const Lists none;
  const Entry* const known = entry(slot);
  return known != nullptr ? known->lists : none;
}

const FactList* FactTable::find(Slot slot, std::uint8_t topic) const {
  const Lists& lists = of(slot);
  const auto found = std::ranges::find(lists, topic, &FactList::topic);
  return found == lists.end() ? nullptr : &*found;
}

std::size_t FactTable::bytes_of(Slot slot) const {
  std::size_t bytes = 0;
  for (const FactList& list : of(slot)) bytes += list.size();
  return bytes;
}

std::uint64_t FactTable::digest_of(Slot slot) const {
  const Entry* const known = entry(slot);
  return known != nullptr ? known->digest : 0;
}

void FactTable::put(Slot slot, const LifeId& owner, FactList list) {
  const auto [at, is_new] = entries_.try_emplace(slot);
  Entry& own = at->second;
  if (is_new && base_ != nullptr) {
    if (const Entry* const shared = base_->entry(slot)) own = *shared;
  }
  if (Topic{list.topic()} == Topic::coordinates) {
    coordinates_digest_ -= std::exchange(own.coordinates_digest, digest_of_list(owner, list));
    coordinates_digest_ += own.coordinates_digest;
  }
  digest_ -= own.digest;
  const auto known = std::ranges::find(own.lists, list.topic(), &FactList::topic);
  if (known != own.lists.end()) {
    own.digest -= digest_of_list(owner, *known);
    own.digest += digest_of_list(owner, list);
    *known = std::move(list);
  } else {
    own.digest += digest_of_list(owner, list);
    own.lists.reserve(own.lists.size() + 1);  // there are few topics, and many members
    own.lists.push_back(std::move(list));
  }
  digest_ += own.digest;
}

void FactTable::erase(Slot slot) {
  const Entry* const known = entry(slot);
  if (known == nullptr) return;
  digest_ -= known->digest;
  coordinates_digest_ -= known->coordinates_digest;
  if (base_ != nullptr) {
    entries_[slot] = {};
  } else {
    entries_.erase(slot);
  }
}

}  // namespace rollcall::gossip
