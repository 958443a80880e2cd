// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "base/ids.hpp"
#include "protocol/gossip/facts/fact_list.hpp"
#include "protocol/gossip/membership/slot_list.hpp"

namespace rollcall::gossip {

/// All known facts, by the slot of the member that they are about.
///
/// Like a member table, it can begin as a copy of another one and then stores only what differs.
///
/// Limits:  at most wire::facts_bytes_max for each member.
/// Threads: none; the caller serialises calls.
class FactTable {
 public:
  /// One list for each topic; there are few.
  using Lists = std::vector<FactList>;

  void begin_as(const FactTable& base);

  [[nodiscard]] const Lists& of(Slot slot) const;
  /// Null if nothing is known of that topic.
  [[nodiscard]] const FactList* find(Slot slot, std::uint8_t topic) const;
  /// The bytes that all facts of the member take.
  [[nodiscard]] std::size_t bytes_of(Slot slot) const;

  /// Digests of the known versions: for all members, and for one.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  [[nodiscard]] std::uint64_t digest_of(Slot slot) const;
  /// The part of digest() that is of coordinates.
  [[nodiscard]] std::uint64_t coordinates_digest() const { return coordinates_digest_; }
  [[nodiscard]] bool empty() const { return digest_ == 0; }

  /// Replaces the list for its topic. The owner is the member's life.
  void put(Slot slot, const LifeId& owner, FactList list);
  void erase(Slot slot);

 private:
  struct Entry {
    Lists lists;
    std::uint64_t digest = 0;
    std::uint64_t coordinates_digest = 0;
  };
  [[nodiscard]] const Entry* entry(Slot slot) const;

  const FactTable* base_ = nullptr;
  std::unordered_map<Slot, Entry> entries_;  // looked up only, never iterated
  std::uint64_t digest_ = 0;
  std::uint64_t coordinates_digest_ = 0;
};

}  // namespace rollcall::gossip
