// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/time.hpp"

namespace rollcall::gossip {

/// Remembers the members that were proven dead and still ran. Something refuses in their name, so
/// only silence for the whole pause budget fails them the next time.
///
/// Limits: entries_max members, by the hash of their name.
class WrongProofs {
 public:
  static constexpr std::size_t entries_max = 64;
  static constexpr Duration memory_time = std::chrono::hours(1);
  /// A member that runs and can be reached hears of its verdict well within this time.
  static constexpr Duration protest_time = std::chrono::seconds(30);

  /// The member has failed without a suspicion.
  void on_proven(std::uint64_t name, Instant now) {
    if (contains(name, now)) return;
    std::erase_if(entries_, [&](const Entry& one) { return one.name == name; });
    if (entries_.size() == entries_max) {
      entries_.erase(std::ranges::min_element(entries_, {}, &Entry::until));
    }
    entries_.push_back({.name = name, .until = now + protest_time});
  }

  /// Returns whether that shows a proof to be wrong.
  bool on_still_running(std::uint64_t name, Instant now) {
    const auto entry = std::ranges::find(entries_, name, &Entry::name);
    if (entry == entries_.end() || entry->until <= now || entry->is_wrong) return false;
    *entry = {.name = name, .until = now + memory_time, .is_wrong = true};
    return true;
  }

  [[nodiscard]] bool contains(std::uint64_t name, Instant now) const {
    const auto entry = std::ranges::find(entries_, name, &Entry::name);
    return entry != entries_.end() && entry->is_wrong && now < entry->until;
  }

 private:
  struct Entry {
    std::uint64_t name = 0;
    Instant until{};
    bool is_wrong = false;
  };

  std::vector<Entry> entries_;
};

}  // namespace rollcall::gossip
