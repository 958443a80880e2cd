// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/detector.hpp"
#include "protocol/gossip/detector/ping_log.hpp"
#include "protocol/gossip/exchanges.hpp"
#include "protocol/gossip/facts/fact_keeper.hpp"

namespace rollcall::gossip {

/// Finds and repairs what gossip missed. Every ping and ack carries the sender's digest of its
/// live records, so that agreement costs nothing to confirm; only where digests still differ
/// after a quiet time are buckets, then entries, then records compared over TCP, and, where these
/// are the same, facts.
///
/// Limits: this node starts at most one exchange per exchange_spacing, and has exchanges_max open.
/// Source: Demers et al., 1987, section 1.3 (checksums before databases).
class AntiEntropy {
 public:
  /// Digests differ all the time while news travels; only a lasting difference is one.
  static constexpr Duration quiet_time = std::chrono::seconds(1);
  static constexpr Duration exchange_spacing = std::chrono::seconds(1);
  static constexpr std::size_t exchanges_max = 3;
  /// Where records never rest (a lossy network), a difference is looked into all the same.
  static constexpr Duration overdue_time = std::chrono::seconds(5);
  /// The first comparison after joining; the next ones are each twice as far.
  static constexpr Duration settling_first = std::chrono::milliseconds(100);
  static constexpr unsigned settling_steps = 4;

  AntiEntropy(Context& context, PingLog& pings, Exchanges& exchanges, FactKeeper& facts,
              Registrar& registrar)
      : context_(context),
        pings_(pings),
        exchanges_(exchanges),
        facts_(facts),
        registrar_(registrar) {}

  void start();
  void stop() { next_compare_ = never; }
  /// This node has just joined. Others that joined at the same time may not know of it, nor it of
  /// them, so it compares a few times, at growing intervals.
  void settle_in();
  /// It brought all members that its sender has.
  void on_batch() { has_synced_ = true; }

  /// A member's digest, as it came with a datagram.
  void on_digest(Slot slot, std::uint64_t digest);
  /// The digest of a member that was asked for it: a difference is repaired at once.
  void on_compared(Slot slot, std::uint64_t digest);

  /// This node asked; the other side answered.
  void on_entries(ExchangeId id, const wire::SyncEntries& entries);
  void on_records(ExchangeId id, const wire::SyncRecords& records);

  /// Another node asks. The views in the answers point into the table.
  [[nodiscard]] wire::SyncEntries answer(const wire::SyncOpen& open) const;
  wire::SyncRecords answer(const wire::SyncRecords& records);

  /// Whether this node has had all members of another one since start().
  [[nodiscard]] bool has_synced() const { return has_synced_; }

  void on_deadline();
  [[nodiscard]] Instant next_deadline() const { return next_compare_; }

 private:
  [[nodiscard]] bool has_room_for(Slot slot) const;
  void compare_with(Slot slot);
  void on_same_records(ExchangeId id, std::optional<std::uint64_t> facts);
  void schedule();

  Context& context_;
  PingLog& pings_;
  Exchanges& exchanges_;
  FactKeeper& facts_;
  Registrar& registrar_;
  Instant next_compare_ = never;
  Instant next_allowed_{};
  bool has_synced_ = false;
  unsigned settling_left_ = 0;
  Duration settling_step_{};
};

}  // namespace rollcall::gossip
