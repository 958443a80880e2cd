// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/stale_guard.hpp"

#include <algorithm>
#include <utility>

#include "protocol/member/log/read_gate.hpp"
#include "protocol/member/mutants.hpp"

namespace rollcall::member {

void StaleGuard::on_status(Duration stale_for, Instant now) {
  current_at_ = stale_for < stale_forever ? now - stale_for : current_at_.value_or(now);
}

bool StaleGuard::is_stale(Instant now) const {
  return current_at_ && corrected(now - *current_at_, now) >= consensus::Timing::stale_max;
}

Duration StaleGuard::corrected(Duration stale_for, Instant now) const {
  if (!proven_at_ || stale_for >= stale_forever) return stale_for;
  return std::min(stale_for, now - *proven_at_);
}

void StaleGuard::read(consensus::RequestToken token, Instant until, const Step& step) {
  if (is_stale(step.now)) open_.emplace(token, OpenRead{step.now, until});
  step.agreement.read(token, until, step.now, step.effects);
}

void StaleGuard::renew(consensus::RequestToken token, registry::MemberName holder, Instant until,
                       const Step& step) {
  if (!is_stale(step.now) || is_mutant(StaleMutant::renews)) {
    return step.agreement.heartbeat(token, std::move(holder), until, step.now, step.effects);
  }
  open_.emplace(token, OpenRead{step.now, until, std::move(holder)});
  step.agreement.read(token, until, step.now, step.effects);
}

void StaleGuard::submit(consensus::RequestToken token, registry::Action action, Instant until,
                        const Step& step) {
  const auto* const join = std::get_if<registry::Join>(&action);
  const bool starts_lease = join != nullptr && join->member.ttl > Duration::zero();
  const bool is_too_stale = starts_lease && is_stale(step.now) && !is_mutant(StaleMutant::renews);
  if (!is_too_stale && !step.agreement.must_read_before(action)) {
    return step.agreement.submit(token, std::move(action), until, step.now, step.effects);
  }
  open_.emplace(token, OpenRead{.asked_at = step.now, .until = until, .write = std::move(action)});
  step.agreement.read(token, until, step.now, step.effects);
}

bool StaleGuard::consume(const consensus::ReadAnswered& answer, const Step& step) {
  using enum consensus::RequestFailure;
  auto found = open_.extract(answer.token);
  if (found.empty()) return false;
  OpenRead& open = found.mapped();
  if (answer.result) proven_at_ = std::max(proven_at_.value_or(open.asked_at), open.asked_at);
  if (!open.renewal && !open.write) return false;
  if (!answer.result) {
    // The request was never sent, so its outcome is known.
    const std::unexpected failure(answer.result.error() == overloaded ? overloaded : no_leader);
    if (open.write) {
      step.effects.emplace_back(consensus::Answered{answer.token, failure});
    } else {
      step.effects.emplace_back(consensus::HeartbeatAnswered{answer.token, failure});
    }
  } else if (open.write) {
    step.agreement.submit(answer.token, *std::move(open.write), open.until, step.now, step.effects);
  } else {
    step.agreement.heartbeat(answer.token, *std::move(open.renewal), open.until, step.now,
                             step.effects);
  }
  return true;
}

bool is_too_stale_to_stream(std::optional<Duration> stale_for) {
  if (is_mutant(StaleMutant::streams)) return false;
  return !stale_for || *stale_for >= consensus::Timing::stale_max;
}

Error stale_error(const std::string& why) {
  return {ErrorCode::no_quorum,
          "this agent's copy of the groups is out of date" + (why.empty() ? "" : ": " + why)};
}

}  // namespace rollcall::member
