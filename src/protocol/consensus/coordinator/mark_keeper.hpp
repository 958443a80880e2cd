// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/consensus/coordinator/proposals.hpp"
#include "protocol/registry/marks.hpp"

namespace rollcall::consensus {

/// Stores when waiters got their turns, and removes the marks of leases that have ended.
///
/// Every member notes a hand-over when it applies it. The leader stores that time only once the
/// turn has lasted for `delay`, so a busy lock costs no further writes.
///
/// Limits:  turns_max marks, and none while the registry is nearly full. The other times stay in
///          memory, one for each holder.
/// Threads: none; the caller serialises calls.
class MarkKeeper {
 public:
  static constexpr Duration delay = std::chrono::seconds(1);
  static constexpr std::size_t turns_max = 50'000;

  explicit MarkKeeper(const AgreementConfig& config) : proposals_(ProposalOwner::marks, config) {}

  /// The registry was replaced or renumbered.
  void on_reset(const Moment& moment);
  void on_leading(const Moment& moment);
  void on_following();
  void on_applied(const registry::Applied& applied, WallTime wall_time, const Moment& moment);
  /// A command of nobody's session was seen committed.
  void on_committed(Bytes command);
  void on_refused(const ProposalRefused& refused, const Moment& moment) {
    proposals_.on_refused(refused, moment.now);
  }
  void on_deadline(const Moment& moment);

  [[nodiscard]] Instant next_deadline(Instant now) const;
  /// Empty if the member waits, or if the time is not known.
  [[nodiscard]] std::optional<WallTime> held_since(const registry::Registry& registry,
                                                   const registry::Group& group,
                                                   const registry::Member& member) const;

 private:
  /// Group and id.
  using Key = std::pair<std::string, std::string>;
  struct Turn {
    std::uint64_t incarnation = 0;
    WallTime began_at;
  };
  /// A new leader looks through all marks in steps. Each value is the next standing of a kind.
  using Sweep = std::map<registry::MarkKind, std::uint64_t>;

  void on_marks_changed(const registry::ViewDelta& view, const Moment& moment);
  void on_departures(const registry::ViewDelta& view, const Moment& moment);
  void review(std::string_view group, const registry::Member& mark, const Moment& moment);
  void continue_sweep(const Moment& moment);
  void store_turn(const Key& key, const Moment& moment);
  void evict_stale(const Moment& moment);
  void forget_turn(const Key& key);
  [[nodiscard]] bool has_room() const;

  std::map<Key, Turn> turns_;  // that are not stored
  Alarms<Key> due_;
  bool is_leading_ = false;
  Sweep sweep_;
  Instant sweep_at_ = never;
  std::set<registry::LeaseName> stale_;
  Instant evict_at_ = never;
  Proposals proposals_;
};

}  // namespace rollcall::consensus
