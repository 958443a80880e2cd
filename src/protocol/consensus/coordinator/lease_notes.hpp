// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <set>

#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/registry/lease_keeper.hpp"

namespace rollcall::consensus {

/// Passes what is left of silent leases from one leader to the next, so that elections cannot keep
/// a lease alive. Notes are log entries that the registries of all versions skip.
///
/// A note counts only for the very next leader, because one that starts from a snapshot renews
/// leases without withdrawing their notes. To lose a note is safe: its leases get their full time.
///
/// Order:   one note is proposed at a time, so a repeated one never follows its withdrawal.
/// Source:  PROTOCOL.md, "Lease notes".
class LeaseNotes {
 public:
  explicit LeaseNotes(registry::LeaseKeeper& keeper) : keeper_(keeper) {}

  /// Starts the keeper with what the previous leader noted.
  void on_leading(const Moment& moment);
  /// On every member. False if the entry is not a note.
  bool on_committed(const Committed& entry);
  /// A snapshot may have skipped withdrawals.
  void on_restored() { noted_.clear(); }
  /// The entry to propose, once next_deadline() has come.
  [[nodiscard]] ByteVector next_entry(Instant now);
  [[nodiscard]] Instant next_deadline(Instant now) const;

 private:
  registry::LeaseKeeper& keeper_;
  std::uint64_t term_ = 0;              // of the latest committed note
  registry::LeaseNote noted_;           // what still holds of that term's notes
  std::optional<ByteVector> proposed_;  // and not committed yet
  std::uint64_t led_term_ = 0;
  std::set<std::uint64_t> own_;  // the leases that it has noted in that term, and not withdrawn
  Instant leads_since_{};
  Instant due_ = never;  // of the next note of silent leases
};

}  // namespace rollcall::consensus
