// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "consensus/timing.hpp"

namespace rollcall::consensus {

/// Decides whether a follower takes writes in batches, and whether its readers must wait for that.
/// It paces its fetches only while the log is busy and nobody uses this member.
class FetchPace {
 public:
  /// A write weighs more in a large cluster, because the voters send it to every member.
  void on_entries(std::size_t count, std::size_t members, Instant now) {
    const Duration gap = std::max(Timing::paced_write_gap, Timing::paced_write_gap_per_member *
                                                               static_cast<std::int64_t>(members));
    const Duration added = gap * static_cast<std::int64_t>(count);
    busy_until_ = std::min(std::max(busy_until_, now) + added, now + burst + 4 * gap);
  }
  /// Returns true if the member lacks writes on purpose, and must fetch them now.
  bool attend(Instant now) {
    attended_until_ = now + Timing::attention_time;
    if (!is_behind_) return false;
    is_behind_ = false;
    catch_up_until_ = now + Timing::catch_up_time;
    return true;
  }
  void on_paced_fetch() { is_behind_ = true; }
  /// The member has all that its source has, or no longer fetches.
  void on_level() {
    is_behind_ = false;
    catch_up_until_ = never;
  }
  /// Returns true once, if readers have waited in vain.
  bool take_timeout(Instant now) {
    if (now < catch_up_until_) return false;
    catch_up_until_ = never;
    return true;
  }

  [[nodiscard]] bool is_attended(Instant now) const { return now < attended_until_; }
  [[nodiscard]] bool wants_batches(Instant now) const {
    return !is_attended(now) && busy_until_ > now + burst;
  }
  [[nodiscard]] bool is_catching_up() const { return catch_up_until_ != never; }
  [[nodiscard]] Instant next_deadline() const { return catch_up_until_; }

 private:
  /// Ten writes in a row do not make the log of a small cluster busy yet.
  static constexpr Duration burst = 10 * Timing::paced_write_gap;

  Instant busy_until_ = Instant::min();
  Instant attended_until_ = Instant::min();
  Instant catch_up_until_ = never;
  bool is_behind_ = false;
};

}  // namespace rollcall::consensus
