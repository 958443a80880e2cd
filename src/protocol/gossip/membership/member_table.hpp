// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/ids.hpp"
#include "base/prng.hpp"
#include "base/time.hpp"
#include "protocol/gossip/facts/fact_table.hpp"
#include "protocol/gossip/membership/record.hpp"
#include "protocol/gossip/membership/ring.hpp"
#include "protocol/gossip/membership/slot_list.hpp"

namespace rollcall::gossip {

/// Everything known about all members: one record per name, with indexes.
///
/// A table may start as a copy of another one, and then stores only the differences, so that
/// thousands of simulated members share what they all know.
///
/// Order:   the iteration orders (slots, ring) depend only on the inputs, never on hashing of
///          pointers or on the standard library.
/// Limits:  O(records) memory, or O(records that differ); find, update and random choice O(1),
///          the ring as ring.hpp says.
/// Threads: none; the caller serialises calls.
class MemberTable {
 public:
  /// Digests are kept for this many buckets of names.
  static constexpr std::size_t bucket_count = 256;

  /// Forgets everything, and knows what the base knows. The base must stay as it is, for as long
  /// as this table is used, and must not itself have begun as another.
  void begin_as(const MemberTable& base);

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] std::size_t live_count() const { return live_.size(); }

  [[nodiscard]] std::optional<Slot> find(std::string_view name) const;
  [[nodiscard]] std::optional<Slot> find(const LifeId& life) const;
  [[nodiscard]] std::optional<Slot> find_live_at(const Address& address) const;
  [[nodiscard]] const Record& at(Slot slot) const { return entry(slot).record; }
  [[nodiscard]] std::uint64_t name_hash(Slot slot) const { return entry(slot).name_hash; }
  [[nodiscard]] std::uint64_t hash(Slot slot) const { return entry(slot).hash; }

  /// Adds a record of a new name, or replaces the record of a known one. No order is checked
  /// here: that is the caller's rule (supersedes). Facts end with the life that told them.
  Slot put(Record record);
  /// Replaces the known facts of a live member under that topic.
  void put_facts(Slot slot, FactList list);
  /// In a large table, several measurements count as one change, because readers copy the list.
  void set_rtt(Slot slot, Duration rtt);
  void erase(Slot slot);

  /// Every slot in use, in slot order.
  [[nodiscard]] std::vector<Slot> slots() const;
  /// The live (alive or suspect) ones, in no useful order.
  [[nodiscard]] const SlotList& live() const { return live_; }
  /// Those that failed, and those that left, in no useful order.
  [[nodiscard]] const SlotList& failed() const { return failed_; }
  [[nodiscard]] const SlotList& left() const { return left_; }

  /// The live members in the order in which they look after one another.
  [[nodiscard]] const Ring& ring() const { return ring_; }
  /// The place of a live member on the ring.
  [[nodiscard]] std::size_t ring_index(Slot slot) const {
    return ring_.index_of(Ring::place_of(at(slot).life.id, slot));
  }

  /// The digest of all live records, and of each bucket of names.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  [[nodiscard]] const std::vector<std::uint64_t>& buckets() const { return buckets_; }
  [[nodiscard]] static std::size_t bucket_of(std::uint64_t name_hash) {
    return static_cast<std::size_t>(name_hash >> 56U);
  }

  /// What members say of themselves beyond their records.
  [[nodiscard]] const FactTable& facts() const { return facts_; }
  /// Whether the record says that there are more tags, and they are not among the facts.
  [[nodiscard]] bool awaits_tags(Slot slot) const;
  /// The services and tags of a life that has ended for a planned restart.
  struct Legacy {
    LifeId life;
    FactList services;
    std::optional<FactList> tags;
  };
  /// Null if there is none, or the next life has told its own services and tags or has ended.
  [[nodiscard]] const Legacy* legacy(Slot slot) const;

  /// Grows with every change of a record.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  /// Slots whose record changed, appeared or went since the last call.
  [[nodiscard]] std::vector<Slot> take_changed();
  [[nodiscard]] bool is_used(Slot slot) const { return entry(slot).used; }

 private:
  struct Entry {
    Record record;
    std::uint64_t name_hash = 0;
    std::uint64_t hash = 0;
    std::uint32_t list_place = 0;  // in live_, failed_ or left_
    bool used = false;
    bool changed = false;
  };

  [[nodiscard]] std::optional<Slot> find(std::string_view name, std::uint64_t name_hash) const;
  [[nodiscard]] bool is_shared(Slot slot) const { return index_of(slot) < shared_; }
  [[nodiscard]] const Entry& entry(Slot slot) const {
    if (!is_shared(slot)) return entries_[index_of(slot) - shared_];
    if (!overlay_.empty()) {
      const auto found = overlay_.find(slot);
      if (found != overlay_.end()) return found->second;
    }
    return base_->entry(slot);
  }
  [[nodiscard]] Entry& own_entry(Slot slot);
  [[nodiscard]] Slot take_free_slot();

  void link(Slot slot);
  void unlink(Slot slot);
  void end_facts(Slot slot, const Record& before, const Record& after);
  void count_in(Slot slot);
  void count_out(const Entry& entry);
  void mark_changed(Slot slot);
  [[nodiscard]] SlotList* list_for(State state);

  const MemberTable* base_ = nullptr;
  /// Slots below it are the base's, unless they are in overlay_.
  std::size_t shared_ = 0;
  std::size_t size_ = 0;
  // Looked up only, never iterated. Entries stay put: at() returns references to them.
  std::unordered_map<Slot, Entry> overlay_;
  std::deque<Entry> entries_;
  std::vector<Slot> free_;
  // What is not in these may still be in the base's; what was found there is compared.
  std::unordered_multimap<std::uint64_t, Slot> by_name_hash_;
  std::unordered_map<LifeId, Slot> by_life_;
  std::unordered_map<Address, Slot> by_address_;
  SlotList live_;
  SlotList failed_;
  SlotList left_;
  Ring ring_;
  std::vector<std::uint64_t> buckets_ = std::vector<std::uint64_t>(bucket_count);
  std::uint64_t digest_ = 0;
  FactTable facts_;
  std::map<Slot, Legacy> legacies_;
  std::uint64_t version_ = 0;
  std::vector<Slot> changed_;
  std::vector<Slot> new_rtts_;     // not yet among changed_
  std::size_t gathered_rtts_ = 0;  // measurements since new_rtts_ was emptied
};

}  // namespace rollcall::gossip
