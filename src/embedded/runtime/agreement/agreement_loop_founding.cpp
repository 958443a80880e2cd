// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "embedded/runtime/agreement/agreement_loop.hpp"

namespace rollcall::runtime {

void AgreementLoop::found(Instant until, std::function<void(consensus::Founding)> done) {
  const consensus::Founding step = engine_->found(until);
  if (is_over(step)) return done(step);
  founders_.emplace_back(until, std::move(done));
}

/// Follows a publication, because the caller's next look at the status must show the new log.
void AgreementLoop::answer_founders(Instant now) {
  for (auto& [until, done] : std::exchange(founders_, {})) {
    const consensus::Founding step = engine_->founding();
    if (is_over(step) || now >= until) {
      calls_.emplace_back([call = std::move(done), step] { call(step); });
    } else {
      founders_.emplace_back(until, std::move(done));
      pacer_.expect_change(now);
    }
  }
  if (!calls_.empty() && !has_turn_) want_turn();
}

}  // namespace rollcall::runtime
