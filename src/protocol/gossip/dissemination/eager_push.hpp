// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/dissemination/update_queue.hpp"
#include "protocol/gossip/facts/fact_spread.hpp"

namespace rollcall::gossip {

/// Sends an update to a few members the moment it is learned. Duplicates end the spread, because
/// only updates that change a record are pushed on. Five or six hops reach a thousand members.
///
/// The targets are both neighbours on the ring and some random members. The random ones carry the
/// update far. A member that they all happen to miss (about one in every one or two hundred
/// updates) is still reached, unless both its neighbours were missed as well.
///
/// A burst of updates, such as a hundred joins at once, is collected for a few milliseconds, so
/// that many updates share one datagram.
///
/// Limits: one datagram per burst to each of push_fanout() members, at most datagrams_max per
///         flush; the rest waits for the next, without repeats piling up.
/// Source: Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", 1987,
///         section 1.4 (rumor mongering, blind, with infect-and-die); Lin, Marzullo, Masini,
///         "Gossip versus Deterministically Constrained Flooding", DISC 2000, for the ring.
class EagerPush {
 public:
  EagerPush(Context& context, FactSpread& facts) : context_(context), facts_(facts) {}

  /// The shortest time between two flushes; on a machine that is late by more than that, as much
  /// more as it is late: news then waits anyway, and shares datagrams instead of making the load
  /// greater.
  static constexpr Duration spacing = std::chrono::milliseconds(5);
  static constexpr Duration spacing_max = std::chrono::milliseconds(50);
  /// Datagrams to one member in one flush.
  static constexpr std::size_t datagrams_max = 8;

  /// A witness replaces the record's own.
  void add(Slot slot, wire::Age age, std::optional<LifeId> witness);
  /// If the latest update that waits is of this member, its urgent facts share that datagram.
  [[nodiscard]] bool carry_facts(Slot slot);
  /// The next flush comes right after this instant, whatever the spacing.
  void postpone();
  [[nodiscard]] bool is_postponed() const { return context_.now < not_before_; }
  void clear() { pending_.clear(); }
  [[nodiscard]] std::size_t size() const { return pending_.size(); }

  /// Sends what waits, if the spacing allows. Call at the end of every input.
  void flush_if_due();
  [[nodiscard]] Instant next_deadline() const {
    return pending_.empty() ? never : std::max(not_before_, last_flush_ + push_spacing(context_));
  }

 private:
  struct News {
    Slot slot{};
    LifeId life;
    wire::Age age{};
    std::optional<LifeId> witness;

    bool has_facts = false;
    auto operator<=>(const News&) const = default;
  };
  static constexpr std::size_t backlog_min = 32;

  [[nodiscard]] std::optional<wire::Update> compose(const News& news) const;
  void drop_repeats();
  void pack();
  void tell_subjects();

  Context& context_;
  FactSpread& facts_;
  std::vector<News> pending_;
  std::size_t backlog_ = backlog_min;  // so many waiting are looked through for repeats
  std::vector<Slice> packed_;
  Instant last_flush_{};
  Instant not_before_{};
};

}  // namespace rollcall::gossip
