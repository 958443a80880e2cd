// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "protocol/consensus/timing.hpp"
#include "protocol/consensus/topic.hpp"

namespace rollcall::consensus {

/// Decides whether a follower takes writes in batches, and whether its readers must wait for that.
/// It paces its fetches while the log is busy, except for the groups that this member uses.
class FetchPace {
 public:
  /// A write weighs more in a large cluster, because the voters send it to every member.
  void on_entries(std::size_t count, std::size_t members, Instant now) {
    const Duration gap = std::max(Timing::paced_write_gap, Timing::paced_write_gap_per_member *
                                                               static_cast<std::int64_t>(members));
    const Duration added = gap * static_cast<std::int64_t>(count);
    busy_until_ = std::min(std::max(busy_until_, now) + added, now + burst + 4 * gap);
  }
  /// Returns true if the member may lack writes to that topic on purpose, and must fetch them now.
  bool attend(Topic topic, Instant now) {
    attended_until_ = now + Timing::attention_time;
    forget_unused(now);
    const bool is_listed =
        topic != Topic::all && (used_.size() < topics_max || used_.contains(topic));
    (is_listed ? used_[topic] : uses_all_until_) = attended_until_;
    return !was_asked_for(topic) && catch_up(now);
  }
  /// Likewise for all groups, but only this once.
  bool catch_up(Instant now) {
    if (!is_behind_) return false;
    is_behind_ = false;
    catch_up_until_ = now + Timing::catch_up_time;
    return true;
  }
  /// Returns the topics for that fetch.
  const std::vector<Topic>& on_paced_fetch(Instant now) {
    is_behind_ = true;
    asked_for_.clear();
    for (const auto& [topic, until] : used_) {
      if (now < until) asked_for_.push_back(topic);
    }
    return asked_for_;
  }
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
    return now >= uses_all_until_ && busy_until_ > now + burst;
  }
  [[nodiscard]] bool is_catching_up(Topic topic = Topic::all) const {
    return catch_up_until_ != never && !was_asked_for(topic);
  }
  [[nodiscard]] Instant next_deadline() const { return catch_up_until_; }

 private:
  /// Ten writes in a row do not make the log of a small cluster busy yet.
  static constexpr Duration burst = 10 * Timing::paced_write_gap;

  [[nodiscard]] bool was_asked_for(Topic topic) const {
    return std::ranges::binary_search(asked_for_, topic);
  }
  void forget_unused(Instant now) {
    if (now < forget_at_) return;
    forget_at_ = now + Timing::fetch_patience;
    std::erase_if(used_, [now](const auto& one) { return one.second <= now; });
  }

  std::map<Topic, Instant> used_;  // until when; at most topics_max
  std::vector<Topic> asked_for_;   // by the latest paced fetch
  Instant uses_all_until_ = Instant::min();
  Instant forget_at_ = Instant::min();
  Instant busy_until_ = Instant::min();
  Instant attended_until_ = Instant::min();
  Instant catch_up_until_ = never;
  bool is_behind_ = false;
};

}  // namespace rollcall::consensus
