// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <utility>

#include "protocol/consensus/log.hpp"

namespace rollcall::member {

/// A LogStatus::stale_for of this or more is longer than any process has run: the member was never
/// up to date.
inline constexpr Duration stale_forever = std::chrono::hours(24 * 365 * 10);

/// Decides whether a member may answer from its copy of the groups.
///
/// The gate opens on proof that the copy has everything that was committed before the member
/// started, so a restart never takes an answer back. Hearing a leader is not enough, because its
/// frames may have been queued before the start. Evidence of a fork closes the gate.
class ReadGate {
 public:
  /// A local read waits at most this long for the gate to open.
  static constexpr Duration wait_max = std::chrono::seconds(2);

  void on_proof(Instant now) { proven_at_ = proven_at_.value_or(now); }
  void on_status(const consensus::LogStatus& status);
  /// The copy has changed. Subscribers hear of that only while the gate is open.
  void on_change() { has_withheld_ = has_withheld_ || !is_open(); }

  [[nodiscard]] bool has_caught_up() const { return proven_at_.has_value(); }
  [[nodiscard]] bool is_open() const;
  /// Whether a local read waits for the gate, instead of being answered or refused at once.
  [[nodiscard]] bool should_wait(Duration timeout) const;
  /// Returns true once, when subscribers must discard what they know and read again.
  bool take_invalidation();
  /// Makes staleness and readiness agree with the gate.
  void amend(consensus::LogStatus& status, Instant now) const;

 private:
  std::optional<Instant> proven_at_;
  bool has_log_ = false;
  bool is_forked_ = false;
  bool has_withheld_ = false;
  bool was_open_ = false;  // at the last take_invalidation()
};

}  // namespace rollcall::member
