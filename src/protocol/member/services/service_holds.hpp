// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/member/services/own_service.hpp"

namespace rollcall::member {

/// The annotation of a HoldService whose health and note are its program's last report. It is
/// neither stored nor published.
inline constexpr const char* reported_annotation = "rollcall.reported";

/// Which holds keep which services registered, and when each hold lapses.
///
/// A service whose holders may come back has a stand-in: a hold without a holder, which lasts
/// return_time or until the next real one.
///
/// Limits: holds_max, and one stand-in for each service.
class ServiceHolds {
 public:
  static constexpr std::size_t holds_max = 4096;
  /// A client tries to reconnect at least twice a second.
  static constexpr Duration return_time = std::chrono::seconds(5);

  struct Key {
    std::string holder;
    std::string key;

    [[nodiscard]] bool is_stand_in() const { return holder.empty(); }
    /// An empty key in the pattern stands for all of its holder's.
    [[nodiscard]] bool matches(const Key& pattern) const {
      return holder == pattern.holder && (pattern.key.empty() || key == pattern.key);
    }
    auto operator<=>(const Key&) const = default;
  };
  struct Hold {
    std::string id;
    /// Zero: it never lapses.
    Duration ttl{};
    /// The service as this holder gave it, without its note. Null for a stand-in.
    std::shared_ptr<const OwnService> definition = nullptr;
    /// A hold that began later has a higher one, and a stand-in has 0. put() sets it.
    std::uint64_t number = 0;
  };

  /// Adds the hold or renews it. A key must stay with its service.
  void put(const Key& key, Hold hold, Instant now);
  void await_return(const std::string& id, Instant now);
  /// Returns whether that was the last hold of its service. The key must exist.
  bool erase(const Key& key);
  void erase_service(const std::string& id);
  /// The next hold whose time is over. Renew or erase it.
  std::optional<Key> take_lapsed(Instant now) { return lapses_.take_due(now); }

  /// Null if there is none.
  [[nodiscard]] const Hold* find(const Key& key) const;
  /// The holder's hold with this key, or all of them if the key is empty.
  [[nodiscard]] std::vector<Key> matching(const Key& pattern) const;
  /// The service's hold that began last, or null. A stand-in does not count.
  [[nodiscard]] const Hold* newest(const std::string& id) const;
  [[nodiscard]] bool has_holder(const std::string& id) const { return newest(id) != nullptr; }
  [[nodiscard]] std::size_t size() const { return holds_.size(); }
  [[nodiscard]] bool is_full() const { return holds_.size() >= holds_max; }
  [[nodiscard]] Instant next_deadline() const { return lapses_.next(); }

 private:
  std::map<Key, Hold> holds_;
  std::map<std::string, std::map<std::uint64_t, Key>> by_service_;  // by number; none is empty
  std::uint64_t last_number_ = 0;
  consensus::Alarms<Key> lapses_;
};

}  // namespace rollcall::member
