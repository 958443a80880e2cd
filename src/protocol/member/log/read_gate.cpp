// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/read_gate.hpp"

#include "protocol/member/mutants.hpp"

namespace rollcall::member {

void ReadGate::on_status(const consensus::LogStatus& status) {
  has_log_ = !status.log.is_nobody();
  is_forked_ = static_cast<bool>(status.fork);
}

bool ReadGate::is_open() const {
  if (is_mutant(Mutant::answers_from_replay)) return true;
  return has_caught_up() && !is_forked_;
}

bool ReadGate::should_wait(Duration timeout) const {
  return !is_open() && has_log_ && !is_forked_ && timeout > Duration::zero();
}

bool ReadGate::take_invalidation() {
  if (std::exchange(was_open_, is_open()) == is_open()) return false;
  return !is_open() || std::exchange(has_withheld_, false);
}

void ReadGate::amend(consensus::LogStatus& status, Instant now) const {
  if (!proven_at_ || status.fork) {
    status.stale_for = stale_forever;
    // Members that wait to be founded are ready, so that the next one is started.
    if (!status.unready && !status.log.is_nobody()) {
      status.unready = {consensus::Reason::Kind::not_caught_up};
    }
  } else if (status.stale_for >= stale_forever) {
    status.stale_for = now - *proven_at_;
  }
}

}  // namespace rollcall::member
