// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <optional>

#include "protocol/consensus/log.hpp"

namespace rollcall::member {

/// Decides when the agreement's status is published to the readers on other threads. That is often
/// while something happens, and seldom at rest, so that an idle agent can sleep.
class StatusPacer {
 public:
  /// The least time between two publications, unless one is urgent.
  static constexpr Duration busy_interval = std::chrono::milliseconds(50);
  /// A new complaint is looked at again after this time, which doubles while the complaint lasts.
  static constexpr Duration complaint_interval = std::chrono::milliseconds(250);
  static constexpr Duration rest_interval = std::chrono::seconds(1);
  /// Added while the log is idle, so that its next heartbeat or reply comes before the timer.
  static constexpr Duration idle_slack = std::chrono::milliseconds(100);

  /// The agreement has had an input.
  void on_input() { is_idle_ = false; }
  /// Makes the next turn publish, however recent the last publication is.
  void hurry() { published_.reset(); }
  /// Returns whether this turn publishes. If it does not, due() comes soon. `is_open` is the state
  /// of the ReadGate.
  bool on_turn(bool is_open, Instant now);
  void on_published(const consensus::LogStatus& status, bool is_open, Instant writes_wait_since,
                    Instant now);
  /// A request waits for the status to change.
  void expect_change(Instant now);
  /// Returns true once in each Timing::voter_search_interval.
  bool take_voter_search(Instant now);

  /// When the next turn is needed at the latest.
  [[nodiscard]] Instant due() const { return std::min(due_, outdated_at_); }
  [[nodiscard]] bool has_published_open() const { return has_published_open_; }

 private:
  Duration interval_after(const consensus::LogStatus& status);

  std::optional<Instant> published_;
  std::optional<Instant> searched_;
  Instant due_{};
  Instant outdated_at_ = never;  // when a published "ready" ends if nothing happens
  Duration interval_ = complaint_interval;
  std::array<consensus::Reason, 3> complaint_;
  bool is_idle_ = false;
  bool has_published_open_ = false;
};

/// How stale a copy is `since` after its staleness was published; empty if it was never up to date.
/// A copy that was up to date stays so until the next status is overdue, as after a pause.
std::optional<Duration> staleness(Duration published, Duration since);

}  // namespace rollcall::member
