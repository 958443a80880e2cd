// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/status_pacer.hpp"

#include <utility>

#include "protocol/member/log/read_gate.hpp"
#include "protocol/member/mutants.hpp"

namespace rollcall::member {

bool StatusPacer::on_turn(bool is_open, Instant now) {
  // Readers already have what this member caught up with, and would be told that it may be missing.
  const bool catches_up = is_open && !has_published_open_;
  if (catches_up || !published_ || now >= std::min(*published_ + busy_interval, outdated_at_)) {
    return true;
  }
  due_ = *published_ + busy_interval + (is_idle_ ? idle_slack : Duration());
  return false;
}

void StatusPacer::on_published(const consensus::LogStatus& status, bool is_open,
                               Instant writes_wait_since, Instant now) {
  published_ = now;
  is_idle_ = true;
  has_published_open_ = is_open;
  due_ = now + interval_after(status);
  const Duration waited = std::max(status.stale_for, now - std::min(writes_wait_since, now));
  const Duration left = consensus::Timing::stale_max - waited;
  outdated_at_ = left > Duration::zero() ? now + left : never;
}

Duration StatusPacer::interval_after(const consensus::LogStatus& status) {
  std::array complaint{status.trouble, status.unready, status.voters_lack};
  const bool is_new = complaint != complaint_;
  complaint_ = std::move(complaint);
  if (has_published_open_ && complaint_ == decltype(complaint_)()) {
    return rest_interval + idle_slack;
  }
  const Duration longest =
      status.voters_lack ? consensus::Timing::voter_search_interval : rest_interval;
  interval_ = is_new ? complaint_interval : std::min(2 * interval_, longest);
  return interval_;
}

void StatusPacer::expect_change(Instant now) {
  due_ = std::min(due_, now + busy_interval);
}

bool StatusPacer::take_voter_search(Instant now) {
  if (searched_ && now - *searched_ < consensus::Timing::voter_search_interval) return false;
  searched_ = now;
  return true;
}

std::optional<Duration> staleness(Duration published, Duration since) {
  if (published >= stale_forever) return std::nullopt;
  if (is_mutant(Mutant::never_stale)) return Duration::zero();
  if (published <= Duration::zero() && since < consensus::Timing::stale_max) {
    return Duration::zero();
  }
  return published + since;
}

}  // namespace rollcall::member
